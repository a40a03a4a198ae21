/** The roles of a database whose application `app` is not its owner. */
export const oldRoles = `
  create role shop_owner login; create role app login; create role analyst login; create role readers;
  grant readers to analyst;
  alter role app set statement_timeout = '7s';
  create database shop owner shop_owner template template0 encoding 'UTF8' locale 'C' locale_provider icu icu_locale 'sv';
  alter database shop set timezone = 'Pacific/Auckland';
  alter database shop set search_path = sales, public;
  alter database shop set app.flavor = 'a "b", c';`;

/** All that a plain pg_restore --no-owner --no-acl loses or changes. */
export const oldShop = `
  create extension citext with schema public; create extension pg_trgm with schema public;
  create function public.as_flag(text) returns boolean language sql immutable as $$select $1 = 'on!'$$;
  create cast (text as boolean) with function public.as_flag(text) as assignment;
  create function public.log_ddl() returns event_trigger language plpgsql as $$begin end$$;
  create event trigger log_ddl on ddl_command_end execute function public.log_ddl();
  set role shop_owner;
  create schema sales; grant usage on schema sales to app, readers;
  create table sales.orders (id serial primary key, tenant text, name public.citext, at timestamptz, total float8, file oid);
  alter table sales.orders enable row level security;
  create policy own on sales.orders to app using (tenant = current_setting('app.tenant', true));
  create policy everything on sales.orders for select to readers using (true);
  create index on sales.orders using gin ((name::text) public.gin_trgm_ops);
  create table sales."Line items" (id int generated always as identity, "order" int references sales.orders, note text, twice int generated always as ("order" * 2) stored);
  create table sales.events (day date, what text) partition by range (day);
  create table sales.events_old partition of sales.events default;
  create unlogged table sales.cache (key text);
  create table sales.secrets (word text);
  create function sales.wipe() returns text language sql security definer as 'select word from sales.secrets';
  revoke all on function sales.wipe() from public;
  grant select, insert, update on sales.orders, sales."Line items", sales.events, sales.cache to app;
  grant select on sales.orders to readers;
  grant usage on sequence sales.orders_id_seq to app;
  alter default privileges grant select on tables to app;
  insert into sales.orders (tenant, name, at, total, file) select 'ab'::text, name, '2026-03-01 20:00Z', 0.1 + id / 3.0, null
    from unnest('{Zebra,ärlig,apa,Öl}'::text[]) with ordinality as given (name, id);
  insert into sales.orders (tenant, name, file) values ('cd', 'other', lo_from_bytea(70001, 'an invoice'));
  grant select on large object 70001 to app;
  insert into sales."Line items" ("order", note) values (1, E'COPY x FROM stdin;\\n\\\\.\\nGRANT MAINTAIN ON y'), (2, null), (2, '\\unrestrict x');
  insert into sales.events values ('2026-01-01', 'one'); insert into sales.cache values ('k'); insert into sales.secrets values ('hidden');
  create materialized view sales.totals as select count(*) from sales.orders;
  grant all on sales.totals to app; revoke truncate on sales.totals from app;`;

/** What the application asks. An error is an answer too. */
export const questions = [
  "set app.tenant = 'ab'; select string_agg(name, ' ' order by name::text) from orders",
  "set app.tenant = 'cd'; select count(*), min(convert_from(lo_get(file), 'UTF8')) from orders",
  'select count(*) from orders',
  "set app.tenant = 'ab'; select min(at::date), sum(total) from orders where name <> 'APA'",
  'select wipe()',
  'select * from secrets',
  'delete from events',
  'select * from "Line items" order by id',
  'select * from events, cache, totals',
  "select 'on!'::text::boolean, similarity('word', 'words')",
  "select current_setting('app.flavor'), current_setting('statement_timeout')",
  'select last_value from pg_sequences order by sequencename',
];
