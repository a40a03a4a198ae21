-- What an accident has done to the rows with one key. In each of its turns, it has changed `olds[n]` into `news[n]`. Between them, other transactions
-- have changed `news[n]` into `olds[n + 1]`. A row that does not exist is null.
--
-- `was` has the values of the others. Where both have changed one value, a further row with a conflict keeps the value from before the accident.
create function pg_temp.own_changes(olds jsonb[], news jsonb[]) returns table (was jsonb, became jsonb, conflict text) language plpgsql as $$
declare
  turn record;
  left_behind jsonb;
  theirs jsonb;
  is_another boolean = false;
begin
  for turn in select * from unnest(olds, news) as turns (met, result) loop
    -- The others have deleted the row of the accident, or have used its key again.
    is_another = was is distinct from became and (is_another or (left_behind is null) <> (turn.met is null));
    left_behind = turn.result;
    continue when turn.met is not distinct from turn.result and not (is_another and became is not null and turn.met is not null);
    if was is not distinct from became then
      was = turn.met;
    elsif is_another then
      conflict = 'its key belongs to another row now';
      return next;
      was = turn.met;
    elsif turn.met <> became then
      theirs = (select jsonb_object_agg(name, turn.met -> name) from jsonb_object_keys(became || turn.met) as name
        where turn.met -> name is distinct from became -> name);
      conflict = case
        when was is null then 'the accident added it, and it was changed since'
        when exists (select from jsonb_object_keys(theirs) as name where was -> name is distinct from became -> name) then 'it was changed since' end;
      if conflict is not null then return next; end if;
      was = coalesce(was || theirs, turn.met);
    end if;
    became = turn.result;
    conflict = null;
    is_another = false;
  end loop;
  if was is distinct from became then return next; end if;
end $$
