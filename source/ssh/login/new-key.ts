import ssh2 from 'ssh2';

/** Generates an ed25519 key pair in OpenSSH's format. ssh2 cannot parse about one in 256 of its own keys, so those are discarded. */
export function newKey(): {private: string; public: string} {
  for (;;) {
    const pair = ssh2.utils.generateKeyPairSync('ed25519');
    if (!(ssh2.utils.parseKey(pair.private) instanceof Error)) return pair;
  }
}
