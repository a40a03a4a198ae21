import type {Check} from '../../actions/action.ts';

/** One cell in the table of checks and hosts. The title states the condition, and labels the row. */
export type HostCheck = Check & {host: string};

export function passed(host: string, id: string, title: string, evidence: string): HostCheck {
  return {host, id, result: 'pass', title, evidence};
}

/** Builds a failed check. `fault` is a sentence that says what is wrong. */
export function failedCheck(host: string, id: string, title: string, fault: string, remedy: string): HostCheck {
  return {host, id, result: 'fail', title, evidence: fault, fault, remedy};
}

export function warned(host: string, id: string, title: string, fault: string, remedy: string): HostCheck {
  return {host, id, result: 'warn', title, evidence: fault, fault, remedy};
}
