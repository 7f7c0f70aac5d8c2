import type { ProductObjects } from "../../kube/read/products.ts";
import { CRUNCHY_POSTGRES_CLUSTER } from "./crunchy.ts";
import { ANNOTATION_CLASSES, FIELD_CLASSES } from "./fields.ts";
import { SETTINGS_FORMATS } from "./formats.ts";
import { STORE_SECRETS } from "./secrets.ts";
import { ZALANDO_POSTGRESQL } from "./zalando.ts";

export const OBJECTS: ProductObjects = {
  operators: [ZALANDO_POSTGRESQL, CRUNCHY_POSTGRES_CLUSTER],
  annotationClasses: ANNOTATION_CLASSES,
  fieldClasses: FIELD_CLASSES,
  storeSecrets: STORE_SECRETS,
  settingsFormats: SETTINGS_FORMATS,
};
