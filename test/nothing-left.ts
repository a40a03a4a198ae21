import {afterAll, expect, vi} from 'vitest';

// Runs with each file that needs no lab. These files share a worker, so a server or a connection that one leaves open disturbs the next.

const isOpen = /^(?:TCPServerWrap|TCPSocketWrap|ProcessWrap)$/;
const countOpen = () => process.getActiveResourcesInfo().filter(kind => isOpen.test(kind)).length;
const before = countOpen();

afterAll(async () => {
  const message = 'this file has left a server, a connection or a program open';
  await vi.waitFor(() => expect(countOpen(), message).toBeLessThanOrEqual(before), {timeout: 30_000, interval: 5});
}, 60_000);
