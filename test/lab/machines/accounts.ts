import {readFileSync} from 'node:fs';

/** The password of `operator`, the only account that has one. */
export const operatorPassword = 'correct horse';

// The SHA-512 crypt(3) hash of the operator's password.
const operatorHash =
  '$6$pgaflab$iOioS6nwBiBSohRkNI7DrDrIOaZwa3s0/hHnr1x./LEqvA9OAm4/9LUBrtTizEQKbV0DRNvT.o4wPUxPgrSrz.';

/**
 * The users of a virtual machine besides root: `oncall` and `operator` may use Docker, `nodocker` may not, and `ops` may through sudo. All accept the
 * lab's key, `operator` also a password.
 */
const people = [
  {name: 'oncall', id: 2001, docker: true, hash: '*'},
  {name: 'nodocker', id: 2002, docker: false, hash: '*'},
  {name: 'operator', id: 2003, docker: true, hash: operatorHash},
  {name: 'ops', id: 2004, docker: false, hash: '*'},
];

/**
 * The account files of a virtual machine by name: the system accounts of `root` without their passwords, and the lab's users. `loginShell` is for
 * `ops`.
 */
export function accountFiles(loginShell: string, root = ''): Record<'passwd' | 'shadow' | 'group' | 'gshadow', string> {
  const names = new Set(people.map(({name}) => name));
  const kept = (file: string) =>
    readFileSync(root + file, 'utf8')
      .split('\n')
      .filter(line => line !== '' && !names.has(line.split(':')[0] ?? ''));
  const passwd = kept('/etc/passwd').filter(line => isSystemAccount(line));
  const group = kept('/etc/group').map(line => (line.startsWith('docker:') ? withMembers(line) : line));
  const shellOf = ({name}: Person) => (name === 'ops' ? loginShell : '/bin/bash');
  return {
    passwd: lines(
      passwd,
      person => `${person.name}:x:${person.id}:${person.id}::/home/${person.name}:${shellOf(person)}`,
    ),
    shadow: lines(passwd.map(withoutPassword), person => `${person.name}:${person.hash}:20000:0:99999:7:::`),
    group: lines(group, person => `${person.name}:x:${person.id}:`),
    gshadow: lines(group.map(asShadowGroup), person => `${person.name}:*::`),
  };
}

type Person = (typeof people)[number];

function lines(before: readonly string[], line: (person: Person) => string): string {
  return `${[...before, ...people.map(line)].join('\n')}\n`;
}

function isSystemAccount(line: string): boolean {
  const id = Number(line.split(':')[2]);
  return id < 1000 || id === 65534;
}

function withMembers(line: string): string {
  const members = people.filter(({docker}) => docker).map(({name}) => name);
  return `${line.split(':').slice(0, 3).join(':')}:${members.join(',')}`;
}

function withoutPassword(line: string): string {
  return `${line.split(':')[0] ?? ''}:*:20000:0:99999:7:::`;
}

function asShadowGroup(line: string): string {
  const [name = '', , , members = ''] = line.split(':');
  return `${name}:*::${members}`;
}
