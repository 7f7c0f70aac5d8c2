import type { Signs } from "../../scenario/applications/signs.ts";

export const SIGNS: Signs = {
  store: {
    kind: "database",
    title: "MySQL or MariaDB",
    isGeneralPurpose: true,
    images: ["mysql", "mariadb", "percona"],
    ports: [3306],
    dataDirectories: ["/var/lib/mysql", "/bitnami/mysql", "/bitnami/mariadb"],
  },
  addresses: { variables: ["mysql", "mariadb"], schemes: ["mysql", "mariadb"] },
  ambiguousClients: ["mysql", "mariadb"],
  proxies: ["proxysql"],
  dashboards: ["phpmyadmin"],
  profiles: [
    { name: "mysql-replication", words: ["mysql", "mariadb"], label: "MySQL or MariaDB replication" },
  ],
};
