import {must, run} from '../command.ts';
import {type Network, portOf} from '../machines/network.ts';

/** Limits the bandwidth of a machine in both directions, so that a small database behaves like a large one. 0 removes the limit, and so does a boot. */
export async function limitBandwidth(network: Network, index: number, megabits: number): Promise<void> {
  const {namespace, interface: cable} = portOf(network, index);
  const ends = [
    {tc: ['tc'], device: cable},
    {tc: ['tc', '-n', namespace], device: 'eth0'},
  ];
  const bucket = ['tbf', 'rate', `${megabits}mbit`, 'burst', '128kb', 'latency', '50ms'];
  for (const {tc, device} of ends) {
    if (megabits === 0) await run([...tc, 'qdisc', 'delete', 'dev', device, 'root']);
    else await must([...tc, 'qdisc', 'replace', 'dev', device, 'root', ...bucket]);
  }
}
