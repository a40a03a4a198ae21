import {parse, stringify} from 'yaml';

/** Parses YAML. This is a separate module, so that the YAML library is loaded only when Compose needs it. */
export function readYaml(text: string): unknown {
  return parse(text);
}

export function writeYaml(value: unknown): string {
  return stringify(value);
}
