select format('select from pg_drop_replication_slot(%L)', slot_name), format('select slot_name from pg_create_physical_replication_slot(%L, true)', slot_name)
  from pg_replication_slots where slot_name like 'pgautofailover\_standby\_%' and wal_status = 'lost' and not active \gexec
