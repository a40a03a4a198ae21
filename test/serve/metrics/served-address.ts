import type {startServe} from '../run-serve.ts';

/** Waits until `pgaf serve` listens, and returns the address that it prints. */
export async function addressOf(serve: Pick<ReturnType<typeof startServe>, 'says' | 'output'>): Promise<URL> {
  const said = /healthz at (http:\S+)\n/;
  await serve.says(said);
  return new URL(said.exec(serve.output())?.[1] ?? '');
}
