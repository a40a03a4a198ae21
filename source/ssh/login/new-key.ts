import ssh2 from 'ssh2';

/** Generates an ed25519 key pair in OpenSSH's format. */
export function newKey(): {private: string; public: string} {
  return ssh2.utils.generateKeyPairSync('ed25519');
}
