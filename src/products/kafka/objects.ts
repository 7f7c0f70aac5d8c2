import type { ProductObjects } from "../../kube/read/products.ts";
import { ANNOTATION_CLASSES, FIELD_CLASSES } from "./fields.ts";
import { SETTINGS_FORMATS } from "./formats.ts";
import { STORE_SECRETS } from "./secrets.ts";
import { STRIMZI_KAFKA } from "./strimzi.ts";

export const OBJECTS: ProductObjects = {
  operators: [STRIMZI_KAFKA],
  kinds: [{ group: "kafka.strimzi.io", kinds: ["KafkaUser"], harmless: "it only describes a user" }],
  createdSecrets: { KafkaUser: (_, name) => [name] },
  fieldClasses: FIELD_CLASSES,
  storeSecrets: STORE_SECRETS,
  settingsFormats: SETTINGS_FORMATS,
  annotationClasses: ANNOTATION_CLASSES,
};
