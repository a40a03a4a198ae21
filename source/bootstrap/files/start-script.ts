import {priorityShift} from '../../cluster/analysis/failover/candidate-priority.ts';
import {lostPrimaryStates} from '../../cluster/analysis/failover/election.ts';
import {restartingVersions} from '../../cluster/readings/containers/keeper-process.ts';
import {startScriptRevision} from '../../cluster/readings/containers/start-script-revision.ts';
import {slotLimitNote} from '../../cluster/readings/disk/slot-limit.ts';
import {noteParameter} from '../../cluster/readings/notes/cluster-note.ts';
import {keptDays, listedCommits} from '../../cluster/readings/notes/kept-commits.ts';
import {restartNotes} from '../../docker/pg-autoctl/keeper-process.ts';
import {repairRecordName, wrapperFolderName} from '../../docker/pg-autoctl/start-script-facts.ts';
import {guardedVersions, guardValues} from '../../monitor/election-guard.ts';
import {leaseSessionPrefix} from '../../monitor/reading-query.ts';
import {isDamagedQuery} from '../../postgres/damage-reading.ts';
import {programText} from '../../programs/program-text.ts';
import {literal} from '../../text/quoting.ts';
import {mountedPasswordFile} from './password-file.ts';

/** What the files of the start script share with the rest of pgaf. */
export const startScriptValues = {
  REVISION: startScriptRevision,
  ...guardValues,
  GUARDED_VERSIONS: guardedVersions.map(literal).join(', '),
  LEASE_SESSION: leaseSessionPrefix,
  PASSWORD_FILE: mountedPasswordFile,
  REPAIR_RECORD: repairRecordName,
  MEMBERS_RECORD: '.pgaf-members',
  NOTE_PARAMETER: noteParameter,
  RESTART_NOTES: restartNotes,
  RESTARTING_VERSIONS: restartingVersions['node-active'].join('|'),
  LOST_PRIMARY_STATES: lostPrimaryStates.map(literal).join(', '),
  WRAPPER_FOLDER: wrapperFolderName,
  SLOT_LIMIT_NOTE: slotLimitNote,
  KEPT_DAYS: keptDays,
  OVERWRITE_REFUSED: 9,
  LISTED_COMMITS: listedCommits,
  IS_DAMAGED_QUERY: isDamagedQuery,
  PRIORITY_SHIFT: priorityShift,
};

/**
 * The start script of every container. It waits for the container's turn, then execs pg_autoctl, so that pg_autoctl gets the signals. When all VMs
 * boot at once after a power cut, the script keeps a standby from being promoted before the last primary is up (R57). pg_autoctl exits without a
 * monitor (R59), so PostgreSQL then runs without pg_autoctl if that is safe. POSIX sh; psql, postgres and pg_autoctl come from the image. Safe means
 * that one node alone never acknowledges a commit. Without the monitor, the last primary runs only if it names synchronous standbys, so that commits
 * wait for one, and only if it sees a standby. With the monitor but without the primary, a standby runs only if it sees another standby. In a split
 * network, a side therefore needs two of the three nodes, so at most one side continues.
 */
export const startScript = programText('start-script/gate.sh', startScriptValues);
