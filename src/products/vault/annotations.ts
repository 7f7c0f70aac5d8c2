/** Classifies the annotations of Vault's agent injector. Source: agent-inject/agent/annotations.go in hashicorp/vault-k8s. */

import { GAP, HARMLESS } from "../../kube/read/common-reasons.ts";
import type { FieldClasses } from "../../kube/read/field-classes.ts";

const VAULT = "vault.hashicorp.com/";
const DIGIT = "(0|1|2|3|4|5|6|7|8|9)";
/** The agent requests 250m and 64Mi by default. */
const SMALL_REQUESTS = [
  `cpu=((|2(0|1|2|3|4)|(|1)${DIGIT})${DIGIT}|250)m`,
  `mem=((|1|2|3|4|5)${DIGIT}|6(0|1|2|3|4))Mi`,
];

export const ANNOTATION_CLASSES: FieldClasses = {
  // signs.ts reads them.
  simulated: [`${VAULT}(agent-inject|agent-pre-populate|service)`],
  harmless: {
    "it only chooses the secrets and the files that hold them": [
      `${VAULT}agent-inject-(secret|template|file|perms|command|default-template|containers|token)*`,
      `${VAULT}(secret-volume-path*|preserve-secret-case|error-on-missing-key*|(|agent-)template-*|agent-copy-volume-mounts)`,
    ],
    [HARMLESS.identifies]: [
      `${VAULT}(role|auth-(type|path|config-*)|namespace|agent-run-as-*|agent-set-security-context)`,
      `${VAULT}(agent-service-account-token-volume-name|agent-request-namespace|agent-revoke-*)`,
    ],
    [HARMLESS.encrypts]: [`${VAULT}(tls-*|agent-extra-secret|ca-(cert|key)|client-(cert|key))`],
    [HARMLESS.observes]: [`${VAULT}(log-*|agent-telemetry*)`],
    [HARMLESS.records]: [`${VAULT}agent-inject-status`],
    "it only changes the agent's image, its order or whether it keeps running": [
      `${VAULT}agent-(image|init-first|pre-populate-only|enable-quit)`,
    ],
    "it only lets the agent answer some requests itself": [`${VAULT}agent-cache-*`],
    "the agent requests no more than it does by default": SMALL_REQUESTS.map(
      (request) => `${VAULT}agent-requests-${request}`,
    ),
    "it only limits the agent, and reserves nothing": [`${VAULT}agent-limits-*`],
  },
  gaps: {
    "a pod starts as soon as the server answers again": [
      `${VAULT}(auth-*-backoff|client-(timeout|max-retries))`,
    ],
    [GAP.sidecar]: [`${VAULT}agent-requests-* vault.security.banzaicloud.io/vault-agent=true`],
    "pods start without asking that server for secrets": [
      `${VAULT}(agent-configmap|proxy-address) vault.security.banzaicloud.io/vault-addr`,
    ],
  },
};
