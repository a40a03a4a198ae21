import {isInNetwork} from '../../../cluster/setup/network.ts';

/** A rule of ufw for incoming TCP. `ports` is as ufw writes it, such as `22` or `5000:5002,5432`, and absent for all ports. */
type UfwRule = {from: string; ports: string | undefined};

/** An enabled ufw. `command` runs it without a password, and is absent if the SSH user may not. A default policy that allows counts as a rule. */
export type UfwSurvey = {command?: readonly string[]; rules: readonly UfwRule[]};

/** Prints the rules of an enabled ufw. It calls sudo only then, because sudo logs each refusal. `etc` is the directory /etc. */
export function ufwLine(etc = '/etc'): string {
  return `if grep -qsx ENABLED=yes ${etc}/ufw/ufw.conf; then as='sudo -n'; [ "$(id -u)" != 0 ] || as=; echo "ufw-as $as"; LC_ALL=C $as ufw status verbose 2>/dev/null | sed 's/^/ufw /'; fi`;
}

/** Undefined if ufw is off. A rule for one interface, one local address or an application's profile is left out. */
export function parseUfw(output: string): UfwSurvey | undefined {
  const as = /^ufw-as ?(.*)$/m.exec(output)?.[1];
  if (as === undefined || /^ufw Status: inactive/m.test(output)) return undefined;
  const policy = /^ufw Default: (\w+) \(incoming\)/m.exec(output)?.[1];
  if (policy === undefined) return {rules: []};
  const lines = output.matchAll(
    /^ufw (?:Anywhere|([\d,:]+))(?:\/tcp)?( \(v6\))? +(?:ALLOW|LIMIT|DENY|REJECT) IN +([^\s/]+(?:\/\d+)?)(?:\/tcp)?(?: \(v6\))? *(?:#.*|\(log.*)?$/gm,
  );
  const rules = [...lines].map(([, ports, isVersion6, from = '']) => ({
    from: from === 'Anywhere' ? (isVersion6 ? '::/0' : '0.0.0.0/0') : from,
    ports,
  }));
  const defaults = policy === 'allow' ? ['0.0.0.0/0', '::/0'].map(from => ({from, ports: undefined})) : [];
  return {command: as === '' ? ['ufw'] : ['sudo', '-n', 'ufw'], rules: [...rules, ...defaults]};
}

/** Whether a rule decides about this port for all of a network. A rule that denies is the owner's choice, and `ufw allow` could replace it. */
export function hasRule({rules}: UfwSurvey, from: string, port: number): boolean {
  const holdsPort = (range: string) => {
    const [first = 0, last = first] = range.split(':').map(Number);
    return first <= port && port <= last;
  };
  return rules.some(rule => isInNetwork(rule.from, from) && (rule.ports?.split(',').some(holdsPort) ?? true));
}
