import type {LibraryPatch} from './patch-libraries.ts';

const writtenIn = 'scripts/faster-libraries/ssh2.ts';

/**
 * ssh2 prepares the key of the cipher for each packet, which takes longer than the encryption. It also writes a packet in three pieces. Each
 * is a system call and, without Nagle's delay, a segment on the wire.
 * Measured on two busy cores: 24 µs instead of 63 µs of processor time for a packet of 100 bytes with aes128-gcm.
 * Delete it when ssh2 keeps a KeyObject and writes a packet at once.
 */
const packets: LibraryPatch = {
  file: 'ssh2/lib/protocol/crypto.js',
  writtenIn,
  places: [
    {
      from: 'createHmac, randomFillSync, timingSafeEqual\n',
      to: 'createHmac, createSecretKey, randomFillSync, timingSafeEqual\n',
    },
    {from: 'this._encKey = enc.cipherKey;', to: 'this._encKey = createSecretKey(enc.cipherKey);'},
    {from: 'this._decipherKey = dec.decipherKey;', to: 'this._decipherKey = createSecretKey(dec.decipherKey);'},
    {from: '    this._onWrite(lenData);\n', to: ''},
    {from: '    this._onWrite(encrypted);\n    const final = cipher.final();', to: '    const final = cipher.final();'},
    {from: '    if (final.length)\n      this._onWrite(final);\n', to: ''},
    {
      from: '    const tag = cipher.getAuthTag();\n    this._onWrite(tag);',
      to: '    this._onWrite(Buffer.concat([lenData, encrypted, final, cipher.getAuthTag()]));',
    },
  ],
};

/**
 * Not for speed: ssh2 recognizes a session that has no channel yet by the name of its class, which the bundle shortens. Without the patch, a
 * server of the simulated cluster ends with an error when a connection breaks at that moment.
 * Delete it when ssh2 no longer compares `constructor.name`, or when the bundle keeps names.
 */
const sessions: LibraryPatch = {
  file: 'ssh2/lib/utils.js',
  writtenIn,
  places: [{from: "channel.constructor.name === 'Session'", to: 'channel.incoming === undefined'}],
};

/**
 * ssh2 loads Node's HTTP client and server for two classes that pgaf does not use.
 * Measured on two cores: 6 ms less processor time before the first connection.
 * Delete it when ssh2 loads its HTTP agents on demand.
 */
const httpAgents: LibraryPatch = {
  file: 'ssh2/lib/index.js',
  writtenIn,
  places: [{from: "require('./http-agents.js')", to: '{}'}],
};

export const ssh2: readonly LibraryPatch[] = [packets, sessions, httpAgents];
