import type {ExplainedCode} from './explained-code.ts';

/** The codes for logged errors that keep a node from starting or from following the primary. */
export const startCodes: readonly ExplainedCode[] = [
  {
    code: 'R17',
    name: 'pg_hba.conf does not let a node in',
    meaning:
      'A node is refused by the PostgreSQL of another one. Usually its connection comes from another address than the one that the monitor knows, because Docker or a router changes it.',
    effect: 'Writes work as long as another standby acknowledges them. This node does not follow the primary.',
    whatToDo: [
      'Compare the address in the finding with the one in the table',
      'If Docker changes it: let the containers use the network of the host, `network_mode: host`',
      'Otherwise add a line for that address to pg_hba.conf of the node that refuses, then: `:reload NODE`',
    ],
  },
  {
    code: 'R31',
    name: 'the data of a node belongs to another cluster',
    meaning:
      'All nodes of a cluster have the same system identifier, and this node has another one. Usually another volume is mounted, or somebody ran initdb.',
    effect: 'Writes continue on the other nodes. This node cannot join.',
    whatToDo: [
      'See which volume its container uses, on its host: `docker inspect CONTAINER`',
      'If it is the wrong one: correct the Compose file, then create the container again',
    ],
    avoid: ['Do not delete the data before you know to which cluster it belongs'],
  },
  {
    code: 'R33',
    name: 'the versions of the nodes do not fit',
    meaning:
      'pg_autoctl works only with a monitor of its own version, and PostgreSQL only with data of its own major version. Usually somebody has changed the image on one host.',
    effect: 'The node is down. Its data is not changed.',
    whatToDo: [
      'Compare the images on all hosts with `docker ps`. Put the old image back where it has changed',
      'A bootstrap refuses an image with another version of PostgreSQL or pg_auto_failover. To upgrade pg_auto_failover by hand, change the image of the monitor first, then those of the nodes',
    ],
    avoid: ['Do not run pg_upgrade on one node: the others could not follow it'],
  },
  {
    code: 'R35',
    name: 'PostgreSQL runs on another port than pg_autoctl expects',
    meaning:
      'Somebody has changed the port in postgresql.conf, with ALTER SYSTEM or in the environment of the container.',
    effect: 'The node is down until both agree.',
    whatToDo: [
      'Remove the changed port from postgresql.conf and postgresql.auto.conf in PGDATA, and PGPORT from the environment',
      'Or tell pg_autoctl the new port, in its container: `pg_autoctl config set postgresql.port PORT`',
    ],
  },
  {
    code: 'R40',
    name: 'a node belongs to another formation',
    meaning:
      'The monitor knows this node, but in another formation than the configuration gives. It was created with another `--formation`.',
    effect: 'Writes continue. This node does not replace any other one here.',
    whatToDo: [
      'If the configuration is wrong: correct `formation` in it, then: `pgaf config check`',
      'If the node is in the wrong formation: `:drop NODE` in that one, then: `:rejoin NODE`',
    ],
    avoid: ['Do not stop or drop the node before you know that no application uses the other formation'],
  },
  {
    code: 'R43',
    name: 'a node has the wrong password',
    meaning:
      'The nodes log in to each other and to the monitor with passwords. One of them was changed in one place only, or is missing.',
    effect: 'Writes work as long as another standby acknowledges them. This node does not follow the primary.',
    whatToDo: [
      'See which password a node uses, in its container: `cat ~/.pgpass`. If it is not there: `pg_autoctl config get replication.password`, and for autoctl_node `pg_autoctl config get pg_autoctl.monitor`',
      'Give it to the role of replication, on the host of the primary: `docker exec -it CONTAINER psql -d postgres -c "set synchronous_commit=local" -c "\\password pgautofailover_replicator"`',
      'Give it to autoctl_node, on the host of the monitor: `docker exec -it MONITOR psql -d postgres -p PORT -c "\\password autoctl_node"`',
      'If one node has another password than the others, correct it there, then: `:reload NODE`',
      'To change the passwords afterwards, in a cluster that pgaf created: `pgaf change-passwords`',
    ],
  },
  {
    code: 'R44',
    name: 'a node uses TLS, and another one does not',
    meaning: 'One side asks for an encrypted connection, and the other does not offer it.',
    effect: 'Writes work as long as another standby acknowledges them. This node does not follow the primary.',
    whatToDo: [
      'Use the same setting on the monitor and on every node. In a cluster that pgaf created: `pgaf bootstrap`',
      'See whether the environment of a container has PGSSLMODE, on its host: `docker inspect CONTAINER`',
    ],
  },
  {
    code: 'R45',
    name: 'pg_autoctl does not find the address of its host',
    meaning: 'When a node is created without an address, pg_autoctl looks for one. This fails without Internet or DNS.',
    effect: 'Writes continue on the other nodes. This one cannot join.',
    whatToDo: ['Add the address of the host to the command of the container: `--hostname ADDRESS`'],
  },
];
