/** The names that the operator uses. Source: pkg/builder/labels and api/v1alpha1/mariadb_keys.go. */
import type { Field } from "../../kube/read/field.ts";
import type { Labels } from "../../kube/read/operators/manifest.ts";

export const GROUP = "k8s.mariadb.com";
export const REPOSITORY = "https://github.com/mariadb-operator/mariadb-operator";
export const ROLE_LABEL = `${GROUP}/role`;
export const INSTANCE_LABEL = "app.kubernetes.io/instance";
export const OPERATOR_IMAGE = "(^|/)mariadb-operator$";
/** A table of services reads "operator" as a tool and "galera" as another profile, so these names have neither word. */
export const REPLICATION_PROFILE = "k8s-mariadb-replication";
export const GALERA_PROFILE = "k8s-mariadb-multimaster";

/** The two kinds of cluster are named like their sections of `spec`. */
export type Topology = "standalone" | "replication" | "galera";

export function topologyOf(spec: Field): Topology {
  if (spec.in("galera", "enabled").booleanOr(false)) return "galera";
  return spec.in("replication", "enabled").booleanOr(false) ? "replication" : "standalone";
}

export function selectorOf(instance: string, application = "mariadb"): Labels {
  return { "app.kubernetes.io/name": application, [INSTANCE_LABEL]: instance };
}
