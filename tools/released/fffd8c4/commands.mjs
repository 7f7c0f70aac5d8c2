// The contracts of this release. They cover what was new in it; ../README.md describes the format.
import { filesOf } from "../release-files.mjs";

const ONE = "scenarios/node-failure-defaults/scenario.yaml";
const SNAPSHOT = "--snapshot docs/examples/cluster.yaml";
const STUDY = "stored/study.yaml";
const once = (name) => `run scenarios/${name}/scenario.yaml --replications 1 --workers 0 --out OUT --json`;
const SCENARIOS = filesOf("fffd8c4", /^scenarios\/([^/]+)\/scenario\.yaml$/);

export const contracts = [
  ...["morning-peak", "front-doors", "isolation-eight-ways", "late-service", "addresses-used-up"].map(once),
  `validate ${SCENARIOS.join(" ")} --json`,
  "validate docs/examples/which-timer.yaml scenarios/front-doors/study.yaml scenarios/container-networks/study.yaml",
  `run ${ONE} --replication 1 --events --seed a --horizon 12m --warm-up 1m --heap 1024 --check --literal-scan --details --out OUT`,
  `compare ${ONE} --policy default --policy BestFit --replications 2 --workers 2 --out OUT --json`,
  `compare ${ONE} --policy default --policy BestFit --first-difference --json`,
  "compare scenarios/layouts/1-centre.yaml scenarios/layouts/2-centres-2-1.yaml --replications 1 --workers 0 --out OUT --json",
  `run ${STUDY} --workers 0 --out OUT --json`,
  `run ${STUDY} --variant 1 --replications 1 --workers 0 --out OUT --quiet`,
  `run ${STUDY} --shard 1/2 --workers 0 --out OUT --quiet`,
  `job ${STUDY} --parts 2 --cpus 2 --memory 2Gi --image example/node:20 --claim results`,
  `job ${STUDY} --parts 2 --on slurm`,
  "merge stored/shards --out OUT --json",
  `run ${STUDY} --resume --workers 0 --out stored/killed --json`,
  `plan ${ONE} --replications 1 --workers 0 --out OUT --json`,
  "plan scenarios/link-cut/scenario.yaml --survive anyNode --drained 1 --growth 4% --sizes --no-simulate --out OUT --json",
  `worst ${ONE} --tries 1 --most 1 --replications 1 --workers 0 --json`,
  "believe scenarios/link-cut/scenario.yaml production-web-0 --json",
  "etcd scenarios/etcd-flapping-link/scenario.yaml --replications 1 --workers 0 --out OUT --json",
  `explain ${SNAPSHOT} --json`,
  `explain ${SNAPSHOT} --add docs/examples/shop.yaml --add-nodes 1 --like prod-1 --drain prod-2 --quiet`,
  `schedule ${SNAPSHOT} --add docs/examples/shop.yaml --no-preemption --tie-break name --seed a --require-all -o json`,
  "addresses docs/examples/addresses.yaml --json",
  `isolation check ${SNAPSHOT} --json`,
  "isolation export scenarios/isolation-eight-ways/scenario.yaml --out OUT",
  "init docs/examples/shop.yaml --workers 0 --out OUT",
  "ui --out seatrial.html --force",
  "policies --json",
].map((command) => ({ command }));
