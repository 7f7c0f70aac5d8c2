/** Reads admission webhook configurations (admissionregistration.k8s.io/v1). */
import {
  CONTROLLER_WRITES,
  type ControllerWrite,
  type Webhook,
  type WebhookConfiguration,
} from "../../api/webhooks.ts";
import type { Field } from "../field.ts";
import { readLabelSelector, readMetadata } from "./metadata.ts";

/** The default of `timeoutSeconds`. */
const TIMEOUT_SECONDS = 10;

export function readWebhookConfiguration(kind: WebhookConfiguration["kind"]) {
  return (object: Field): WebhookConfiguration => ({
    kind,
    metadata: readMetadata(object, "cluster"),
    webhooks: object.at("webhooks").list().map(readWebhook),
  });
}

function readWebhook(webhook: Field): Webhook {
  const service = webhook.in("clientConfig", "service");
  const namespaceSelector = readLabelSelector(webhook.at("namespaceSelector"));
  const objectSelector = readLabelSelector(webhook.at("objectSelector"));
  const rules = webhook.at("rules").list().map(readRule);
  const hasMatchConditions = webhook.at("matchConditions").list().length > 0;
  // Conditions usually exempt the writes of the control plane, and are not evaluated.
  const otherWrites = (
    hasMatchConditions ? [] : (Object.keys(CONTROLLER_WRITES) as ControllerWrite[])
  ).filter((write) => rules.some((rule) => matches(rule, write, CONTROLLER_WRITES[write])));
  return {
    name: webhook.at("name").string(),
    ...(service.checkMapping()
      ? { service: { namespace: service.at("namespace").string(), name: service.at("name").string() } }
      : {}),
    asksForNewPods: rules.some((rule) => matches(rule, "CREATE pods", "")),
    ...(otherWrites.length > 0 && { otherWrites }),
    failurePolicy: webhook.at("failurePolicy").oneOf(["Fail", "Ignore"], "Fail"),
    timeoutSeconds: webhook.at("timeoutSeconds").integerOr(TIMEOUT_SECONDS, { min: 1, max: 30 }),
    ...(namespaceSelector === undefined ? {} : { namespaceSelector }),
    ...(objectSelector === undefined ? {} : { objectSelector }),
    ...(hasMatchConditions && { hasMatchConditions }),
  };
}

function readRule(rule: Field) {
  return {
    operations: rule.at("operations").strings(),
    groups: rule.at("apiGroups").strings(),
    resources: rule.at("resources").strings(),
    versions: rule.at("apiVersions").present ? rule.at("apiVersions").strings() : ["*"],
    scope: rule.at("scope").value,
  };
}

/** Follows Matcher in apiserver/pkg/admission/plugin/webhook/predicates/rules. `*` alone matches no subresource. */
function matches(
  rule: ReturnType<typeof readRule>,
  write: ControllerWrite | "CREATE pods",
  group: string,
): boolean {
  const [operation, resource, subresource = ""] = write.split(/[ /]/);
  const covers = (pattern: string | undefined, word: string | undefined): boolean =>
    pattern === "*" || pattern === word;
  return (
    rule.scope !== (resource === "nodes" ? "Namespaced" : "Cluster") &&
    rule.operations.some((one) => covers(one, operation)) &&
    rule.groups.some((one) => covers(one, group)) &&
    rule.versions.some((one) => covers(one, "v1")) &&
    rule.resources.some((one) => {
      const [main, sub = ""] = one.split("/");
      return covers(main, resource) && covers(sub, subresource);
    })
  );
}
