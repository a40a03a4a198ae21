/**
 * A shell command that feeds the output of `from` to `to`, and fails if either fails. A plain pipe has the status of its last program, and not every
 * /bin/sh has `pipefail`. It cannot be nested, because it closes the descriptors that it uses.
 */
export function checkedPipe(from: string, to: string): string {
  return `( from_status=$({ { ${from} 3>&- 4>&- || echo $? >&3; } | ${to} >&4 3>&- 4>&-; } 3>&1) && [ -z "$from_status" ] ) 4>&1`;
}
