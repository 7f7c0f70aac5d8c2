import type { ProductObjects } from "../../kube/read/products.ts";
import { ANNOTATION_CLASSES, FIELD_CLASSES } from "./fields.ts";
import { SETTINGS_FORMATS } from "./formats.ts";
import { NO_DEFAULT_SPREAD, RABBITMQ_CLUSTER } from "./operator.ts";
import { STORE_SECRETS } from "./secrets.ts";

export const OBJECTS: ProductObjects = {
  operators: [RABBITMQ_CLUSTER],
  kinds: [
    {
      group: "rabbitmq.com",
      kinds: ["Binding", "Exchange", "Permission", "User", "Vhost"],
      harmless: "it only describes users or how messages are routed",
    },
    { group: "rabbitmq.com", kinds: ["Queue", "Policy"], holdsSettings: true },
  ],
  annotations: [{ keys: [NO_DEFAULT_SPREAD] }],
  storeReferences: [
    {
      group: "rabbitmq.com",
      kinds: ["Queue", "Policy", "Vhost", "Exchange", "Binding", "User", "Permission"],
      field: "rabbitmqClusterReference",
      storeKind: "RabbitmqCluster",
      serviceSuffix: "",
    },
  ],
  fieldClasses: FIELD_CLASSES,
  storeSecrets: STORE_SECRETS,
  settingsFormats: SETTINGS_FORMATS,
  annotationClasses: ANNOTATION_CLASSES,
};
