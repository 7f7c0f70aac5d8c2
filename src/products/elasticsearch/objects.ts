import type { ProductObjects } from "../../kube/read/products.ts";
import { ECK_ELASTICSEARCH, ECK_KIBANA } from "./eck.ts";
import { ANNOTATION_CLASSES, FIELD_CLASSES } from "./fields.ts";
import { SETTINGS_FORMATS } from "./formats.ts";
import { OPENSEARCH_CLUSTERS } from "./opensearch.ts";
import { STORE_SECRETS } from "./secrets.ts";

export const OBJECTS: ProductObjects = {
  operators: [ECK_ELASTICSEARCH, ECK_KIBANA, ...OPENSEARCH_CLUSTERS],
  fieldClasses: FIELD_CLASSES,
  storeSecrets: STORE_SECRETS,
  settingsFormats: SETTINGS_FORMATS,
  annotationClasses: ANNOTATION_CLASSES,
};
