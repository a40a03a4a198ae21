/** Whether all lab tests run (PGAF_WHOLE_LABS=1), including those that repeat a test on another host or shape of cluster. */
export const wholeLabs = process.env.PGAF_WHOLE_LABS !== undefined;

/**
 * Whether the long tests of the labs are left out, as in `npm test` without file names. docs/development.md says what they are.
 */
export const shortLabs = !wholeLabs && process.env.PGAF_SHORT_LABS !== undefined;

/** Files of which every test is a long one. */
export const longLabFiles = [
  'test/actions/members/members.lab.test.ts',
  'test/actions/primary/stuck-election.lab.test.ts',
  'test/backup/*.lab.test.ts',
  'test/bootstrap/{bootstrap,interrupted,quick-failover,rebuild,released,ubuntu}.lab.test.ts',
  'test/commands/act/act.lab.test.ts',
  'test/console/curves.lab.test.ts',
  'test/lab/{bridge,lab,serve,truth,two}.lab.test.ts',
  'test/router/{dead-peers,logins,outages,own-router}.lab.test.ts',
  'test/triage/report.lab.test.ts',
  'test/robot/{remote,stalled-terminal}.lab.test.ts',
];
