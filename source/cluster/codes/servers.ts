import type {ExplainedCode} from './explained-code.ts';

/** The codes for a PostgreSQL that works now, but will fail soon or already fails for some clients. */
export const serverCodes: readonly ExplainedCode[] = [
  {
    code: 'connections',
    name: 'PostgreSQL has hardly any free connection',
    meaning:
      'Nearly as many clients are connected as max_connections allows, or the connection limit of a role or a database. When none is left, new clients are refused. A monitor without a free connection refuses the nodes, so there is no failover.',
    effect: 'Clients that are connected can write. New ones may be refused. No data is lost.',
    whatToDo: [
      'See who is connected: `:sessions`, then tab. This works without a free connection too',
      'End the sessions that nobody needs: `K` on their row. Then repair the program that opens them',
    ],
    avoid: [
      'Do not restart the primary for this: nobody could write',
      'Do not use `kill -9`: PostgreSQL would end every session',
    ],
  },
  {
    code: 'lock-waits',
    name: 'statements wait for a lock',
    meaning:
      'Another transaction holds a lock that they need. Often somebody changes a table, or has left a transaction open.',
    effect: 'Writes to the locked rows or tables wait. All others work.',
    whatToDo: [
      'See who blocks whom: `:sessions` shows the session at the root on top',
      'If its transaction may be rolled back, end it: `K` on its row',
    ],
    avoid: ['Do not restart PostgreSQL for this: it ends every session'],
  },
  {
    code: 'long-transaction',
    name: 'a transaction has been open for hours',
    meaning:
      'Usually an application or a person has forgotten to end it. PostgreSQL keeps all deleted rows until then.',
    effect: 'Writes work. Tables grow and queries get slower. A switchover cancels the transaction.',
    whatToDo: ['See whose it is, and what it last ran: `:sessions`', 'If it was forgotten, end it: `K` on its row'],
  },
  {
    code: 'archiving-fails',
    name: 'WAL is not archived',
    meaning:
      'archive_command fails, hangs or is empty. PostgreSQL keeps all WAL until it is archived, so the disk fills.',
    effect: 'Writes work until the disk is full. The newest data cannot be restored from the archive.',
    whatToDo: [
      'Read the reason in the log of PostgreSQL: press `l` on its row',
      'Repair the archive: its disk, its network or its password. PostgreSQL then continues automatically',
    ],
    avoid: ['Do not delete files in pg_wal: this destroys the database'],
  },
  {
    code: 'out-of-memory',
    name: 'a machine or a container has too little memory',
    meaning:
      'When no memory is left, or a container reaches its limit, the kernel ends the process that uses most of it. Often this is PostgreSQL, and pg_autoctl starts it again.',
    effect:
      'Every connection to the node is closed. If it is the primary, nobody can write for some seconds. No committed data is lost.',
    whatToDo: [
      'See what uses the memory, on the host: `ps aux --sort=-rss | head`',
      'Raise the limit of a container, and write it into the Compose file too: `docker update --memory SIZE --memory-swap SIZE CONTAINER`',
      'Give the machine more memory, or PostgreSQL less: `shared_buffers`, `work_mem`',
    ],
  },
  {
    code: 'certificate-expires',
    name: 'a TLS certificate expires soon',
    meaning: 'PostgreSQL shows this certificate to everybody who connects.',
    effect:
      'After that day, clients and nodes that check the certificate cannot connect. Those that do not check it are not affected.',
    whatToDo: [
      'Put a new certificate in the place of the old one, on the host or in the container, then: `:reload NODE`',
      'Do this on one node after the other, the primary last',
    ],
  },
];
