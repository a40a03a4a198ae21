import {execFileSync} from 'node:child_process';
import {createPrivateKey, X509Certificate} from 'node:crypto';
import {mkdtempSync, readFileSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {join} from 'node:path';
import {expect, onTestFinished, test} from 'vitest';
import {programText} from '../../source/programs/program-text.ts';

test("pg_autoctl's call of openssl gives a certificate for ten years with an ECDSA key, and keeps a copied one", () => {
  const HOME = mkdtempSync(join(tmpdir(), 'pgaf-certificate-'));
  onTestFinished(() => rmSync(HOME, {recursive: true}));
  // The arguments of pg_create_self_signed_cert in pgctl.c.
  const call = 'openssl req -new -x509 -days 365 -nodes -text -out server.crt -keyout server.key -subj /CN=10.0.0.11';
  const script = `${programText('start-script/certificate.sh', {})}\nchoose_certificates; env ${call} && openssl x509 -in server.crt -noout -subject`;
  const subject = execFileSync('sh', ['-c', script], {cwd: HOME, env: {HOME, PATH: process.env.PATH}, stdio: 'pipe'});
  expect(String(subject)).toContain('10.0.0.11');
  const certificate = new X509Certificate(readFileSync(join(HOME, 'server.crt')));
  expect((Date.parse(certificate.validTo) - Date.now()) / 86_400_000).toBeCloseTo(3650, 0);
  expect(certificate.publicKey.asymmetricKeyDetails).toEqual({namedCurve: 'prime256v1'});
  expect(certificate.checkPrivateKey(createPrivateKey(readFileSync(join(HOME, 'server.key'))))).toBe(true);
  execFileSync('sh', ['-c', script], {cwd: HOME, env: {HOME, PATH: process.env.PATH}, stdio: 'pipe'});
  expect(new X509Certificate(readFileSync(join(HOME, 'server.crt'))).fingerprint).toBe(certificate.fingerprint);
});
