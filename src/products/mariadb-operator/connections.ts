/** The Secrets from which clients read the address of a database. Source: api/v1alpha1/connection_types.go and `GetHost`. */
import { groupOf } from "../../kube/read/api-groups.ts";
import type { Field } from "../../kube/read/field.ts";
import { namespaceOf } from "../../kube/read/operators/custom-resources.ts";
import { addressSecret, type Manifest } from "../../kube/read/operators/manifest.ts";
import type { Operator } from "../../kube/read/operators/operator.ts";
import { GROUP, topologyOf } from "./names.ts";

export const MARIADB_CONNECTION: Operator = {
  group: GROUP,
  kind: "Connection",
  rank: 96,
  isCompanion: true,
  fields: {
    other: ["mariaDbRef secretTemplate"],
    closed: { mariaDbRef: "kind name namespace", secretTemplate: "key hostKey" },
  },
  expand({ name, namespace, spec }, context) {
    const maxScale = spec.at("maxScaleRef");
    if (maxScale.present) {
      context.warn(maxScale, "a connection through MaxScale", "its clients do not depend on the database");
      return [];
    }
    const reference = spec.at("mariaDbRef");
    if (reference.at("kind").value === "ExternalMariaDB") return [];
    const database = reference.at("name").string();
    const home = reference.at("namespace").stringOr("") || namespace;
    const resource = context
      .all("MariaDB", "cluster")
      .find(
        (candidate) => namespaceOf(candidate) === home && candidate.in("metadata", "name").value === database,
      );
    const service = spec.at("serviceName").stringOr("") || defaultService(database, resource?.at("spec"));
    return [secretOf(spec, name, `${service}.${home}.svc`)];
  },
};

/** Returns the Secrets of the connections that a MariaDB declares itself. */
export function connectionSecretsOf(name: string, spec: Field): Manifest[] {
  return inlineConnectionsOf(name, spec).map(({ template, connection, service }) =>
    secretOf(template, connection, service),
  );
}

/** The kind alone selects this function, and other API groups have a Connection too. */
export function secretsOfConnection(resource: Field, name: string): string[] {
  return groupOf(resource.at("apiVersion").value) === GROUP ? [secretNameOf(resource.at("spec"), name)] : [];
}

export function secretsOfDatabase(resource: Field, name: string): string[] {
  if (groupOf(resource.at("apiVersion").value) !== GROUP) return [];
  const spec = resource.at("spec");
  const generated = ["rootPasswordSecretKeyRef", "passwordSecretKeyRef"]
    .map((key) => spec.at(key))
    .filter((reference) => reference.at("generate").value === true);
  return [
    ...["root", "password", "ca", "ca-bundle", "server-cert", "client-cert"].map((end) => `${name}-${end}`),
    ...generated.map((reference) => String(reference.at("name").value)),
    ...inlineConnectionsOf(name, spec).map(({ template, connection }) => secretNameOf(template, connection)),
  ];
}

function inlineConnectionsOf(name: string, spec: Field) {
  const general = spec.at("connection");
  const ofRole = (template: Field, role: string) => ({
    template,
    connection: `${name}-${role}`,
    service: `${name}-${role}`,
  });
  return [
    {
      template: general,
      connection: name,
      service: general.at("serviceName").stringOr("") || defaultService(name, spec),
    },
    ofRole(spec.at("primaryConnection"), "primary"),
    ofRole(spec.at("secondaryConnection"), "secondary"),
  ].filter(({ template }) => template.present);
}

function defaultService(database: string, spec: Field | undefined): string {
  return spec !== undefined && topologyOf(spec) !== "standalone" ? `${database}-primary` : database;
}

function secretNameOf(template: Field, connection: string): string {
  return template.at("secretName").stringOr("") || connection;
}

function secretOf(template: Field, connection: string, host: string): Manifest {
  const keys = template.at("secretTemplate");
  const hostKey = keys.at("hostKey").optionalString();
  const addressKeys = [keys.at("key").stringOr("dsn"), ...(hostKey === undefined ? [] : [hostKey])];
  return addressSecret(secretNameOf(template, connection), host, addressKeys);
}
