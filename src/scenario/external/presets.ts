/**
 * The settings of managed products. The fields of an entry in `spec.external` override them. The times are those that
 * the providers call typical. Only Aurora documents its TTL; the others are from published DNS answers.
 */
import type { StandbyRegion } from "../../cluster/model/external.ts";
import type { PlacedStoreInput } from "../schema/placed-store.ts";
import type { ProcedureRow } from "../schema/procedures.ts";
import {
  AURORA_PROCEDURES,
  AZURE_POSTGRESQL_PROCEDURES,
  CLOUD_SQL_PROCEDURES,
  RDS_CLUSTER_PROCEDURES,
  RDS_INSTANCE_PROCEDURES,
} from "./procedures.ts";

export interface ExternalPreset {
  readonly title: string;
  readonly zoneCount: number;
  readonly election: NonNullable<PlacedStoreInput["election"]>;
  readonly replication: NonNullable<PlacedStoreInput["replication"]>;
  /** One time, or the bounds of a uniform distribution. */
  readonly failover: readonly [string, string?];
  /** Replaces `failover` for a single instance, if the provider states such a time. */
  readonly restart?: readonly [string];
  /** Undefined if the address stays. */
  readonly dnsTtl?: string;
  /** Set if a former primary returns as a reader at its own address. A standby accepts no connections. */
  readonly formerPrimary?: "reads";
  /** Whether the data is in `zoneCount` zones, wherever the instances are. */
  readonly sharesVolume?: true;
  /** Set if the provider offers a standby only there. */
  readonly standbyIn?: StandbyRegion;
  /** Another preset of the provider that runs the same databases with a shorter failover. `assumes` is a clause. */
  readonly faster?: { readonly preset: string; readonly assumes: string };
  readonly procedures: readonly ProcedureRow[];
  readonly source: string;
}

const AWS = "https://docs.aws.amazon.com/AmazonRDS/latest";
/** The sources do not say how long writes wait for a lost standby, so that takes as long as a failover. */
const WITH_STANDBY = { zoneCount: 2, election: "provider", replication: { mode: "semiSync" } } as const;

export const EXTERNAL_PRESETS: Readonly<Record<string, ExternalPreset>> = {
  "rds-multi-az": {
    ...WITH_STANDBY,
    title: "an RDS Multi-AZ instance",
    failover: ["60s", "120s"],
    dnsTtl: "5s",
    faster: { preset: "rds-multi-az-cluster", assumes: "it runs MySQL or PostgreSQL" },
    procedures: RDS_INSTANCE_PROCEDURES,
    source: `${AWS}/UserGuide/Concepts.MultiAZ.Failover.html`,
  },
  // One of the two readers confirms each write. The source gives only an upper bound for the failover.
  "rds-multi-az-cluster": {
    title: "an RDS Multi-AZ cluster",
    zoneCount: 3,
    election: "quorum",
    replication: { mode: "sync", replicas: 1 },
    failover: ["35s"],
    formerPrimary: "reads",
    dnsTtl: "5s",
    // RDS API Reference, CreateDBInstanceReadReplica: the constraints of SourceDBClusterIdentifier.
    standbyIn: "ownRegion",
    procedures: RDS_CLUSTER_PROCEDURES,
    source: `${AWS}/UserGuide/multi-az-db-clusters-concepts-failover.html`,
  },
  // The shared volume needs four of its six copies, and so two of its three zones. No write waits for a lost reader.
  aurora: {
    title: "Aurora with replicas",
    zoneCount: 3,
    election: "quorum",
    replication: { mode: "semiSync", timeout: "0s" },
    failover: ["30s", "60s"],
    restart: ["10m"],
    sharesVolume: true,
    formerPrimary: "reads",
    dnsTtl: "5s",
    // Aurora User Guide, on global databases: a secondary cluster must be in another region than the primary one.
    standbyIn: "otherRegion",
    procedures: AURORA_PROCEDURES,
    source: `${AWS}/AuroraUserGuide/Concepts.AuroraHighAvailability.html`,
  },
  "cloud-sql": {
    ...WITH_STANDBY,
    title: "a regional Cloud SQL instance",
    failover: ["60s"],
    procedures: CLOUD_SQL_PROCEDURES,
    source: "https://cloud.google.com/sql/docs/postgres/high-availability",
  },
  "azure-postgresql": {
    ...WITH_STANDBY,
    title: "a zone-redundant Azure Database for PostgreSQL",
    failover: ["60s", "120s"],
    dnsTtl: "30s",
    procedures: AZURE_POSTGRESQL_PROCEDURES,
    source: "https://learn.microsoft.com/en-us/azure/reliability/reliability-postgresql-flexible-server",
  },
};

/** A site stands for a region. */
export function offersStandby({ standbyIn }: ExternalPreset, primarySite: number, site: number): boolean {
  return standbyIn === undefined || (standbyIn === "ownRegion") === (site === primarySite);
}

/** A clause for a product that has `standbyIn`. */
export function standbyLimit(preset: string, { standbyIn }: ExternalPreset): string {
  return `the provider offers a standby of ${preset} only in ${standbyIn === "ownRegion" ? "its own" : "another"} region`;
}
