import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: {
    kind: "database",
    title: "PostgreSQL",
    isGeneralPurpose: true,
    images: ["postgres", "postgresql", "postgis", "pgvector", "timescaledb"],
    ports: [5432],
    dataDirectories: ["/var/lib/postgresql/data", "/bitnami/postgresql"],
  },
  addresses: { variables: ["pg", "postgres", "postgresql"], schemes: ["postgres", "postgresql"] },
  clients: ["pg_isready", "psql"],
  proxies: ["pgbouncer"],
  dashboards: ["pgadmin4"],
};
