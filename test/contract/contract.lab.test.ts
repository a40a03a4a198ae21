import {raiseLab} from '../lab/lab.ts';
import {contract} from './contract.ts';
import {openLabCluster} from './lab-cluster.ts';

// The recordings contain the node IDs of a new cluster, in which all nodes have the same priority.
contract(async () => {
  const lab = await raiseLab({name: `contract${process.pid}`, owner: process.pid});
  await lab.monitorQuery("select pgautofailover.set_node_candidate_priority('default', 'pg_node3', 50)");
  await lab.restore();
  return {...(await openLabCluster(lab)), close: () => lab.down()};
});
