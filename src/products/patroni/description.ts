import type { Description } from "../description.ts";

export const DESCRIPTION: Description = {
  title: "Patroni",
  category: "database",
  summary: "PostgreSQL whose primary holds a leader lock, also under Zalando's and Crunchy's operators",
  names: /patroni|spilo|zalan|crunchy/i,
  sources: [
    "https://github.com/zalando/postgres-operator: pkg/cluster/k8sres.go, pkg/util/config",
    "https://github.com/CrunchyData/postgres-operator: internal/controller/postgrescluster, internal/naming",
  ],
};
