/** Types for the part of bcrypt-pbkdf that pgaf uses. The package is a dependency of ssh2, and has no types of its own. */
declare module 'bcrypt-pbkdf' {
  const bcrypt: {
    /** Runs bcrypt once on the SHA-512 hashes of the passphrase and the salt (64 bytes each), and writes 32 bytes. It takes about 9 ms. */
    hash(passphrase: Uint8Array, salt: Uint8Array, result: Uint8Array): void;
  };
  export default bcrypt;
}
