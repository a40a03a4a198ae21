import {typedWord} from '../../text/quoting.ts';
import {parseNetwork} from '../setup/network.ts';

/** The command line that opens ports of a VM to these addresses. ufw takes no names, so the line resolves them. */
export function formatUfwRules(addresses: readonly string[], ports: readonly number[]): string {
  const numberOf = (address: string) =>
    parseNetwork(address) === undefined
      ? `"$(getent ahosts ${typedWord(address)} | awk 'NR == 1 {print $1}')"`
      : address;
  return [...new Set(addresses)]
    .map(address => `sudo ufw allow proto tcp from ${numberOf(address)} to any port ${[...new Set(ports)].join(',')}`)
    .join('; ');
}
