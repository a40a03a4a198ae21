import type {ServerSetup} from './setup-reading.ts';

/** A parameter of which some values endanger the data. */
export type UnsafeParameter = {
  name: string;
  unsafe: readonly string[];
  safe: string;
  /** What can happen with an unsafe value. */
  harm: string;
  needsRestart?: true;
  /** An owner may accept this harm for speed, because the data stays consistent. */
  isTradeOff?: true;
};

const needsOn = {unsafe: ['off'], safe: 'on'};
const needsOff = {unsafe: ['on'], safe: 'off'};

/** The worst parameter comes first. */
export const unsafeParameters: readonly UnsafeParameter[] = [
  {name: 'fsync', ...needsOn, harm: 'a power cut can destroy the data'},
  {name: 'full_page_writes', ...needsOn, harm: 'a power cut can leave damaged pages'},
  {name: 'zero_damaged_pages', ...needsOff, harm: 'the rows of a damaged page are discarded'},
  {name: 'ignore_checksum_failure', ...needsOff, harm: 'damaged pages are used, and the damage can spread'},
  {name: 'ignore_invalid_pages', ...needsOff, harm: 'replay continues past missing pages', needsRestart: true},
  {name: 'data_sync_retry', ...needsOff, harm: 'a failed write to the disk can go unnoticed', needsRestart: true},
  {
    name: 'synchronous_commit',
    unsafe: ['off', 'local'],
    safe: 'on',
    harm: 'a failover can lose acknowledged commits',
    isTradeOff: true,
  },
];

export const unsafeNames: readonly string[] = unsafeParameters.map(({name}) => name);

/** The parameters that have an unsafe value on a server, now or as soon as it loads its files. */
export function unsafeOn({parameters, roleParameters = []}: ServerSetup): readonly UnsafeParameter[] {
  return unsafeParameters.filter(({name, unsafe}) => {
    const {now = '', next = ''} = parameters[name] ?? {};
    // pgaf's own session may have the value of a role or a database.
    const isOfRole = roleParameters.some(each => each.name === name && each.value === now);
    return unsafe.includes(next) || (unsafe.includes(now) && !isOfRole);
  });
}
