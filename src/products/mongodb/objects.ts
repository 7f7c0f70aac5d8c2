import type { ProductObjects } from "../../kube/read/products.ts";
import { MONGODB_COMMUNITY } from "./community-operator.ts";
import { ANNOTATION_CLASSES, FIELD_CLASSES } from "./fields.ts";
import { SETTINGS_FORMATS } from "./formats.ts";
import { PERCONA_MONGODB } from "./percona-operator.ts";
import { STORE_SECRETS } from "./secrets.ts";

export const OBJECTS: ProductObjects = {
  operators: [MONGODB_COMMUNITY, PERCONA_MONGODB],
  annotationClasses: ANNOTATION_CLASSES,
  fieldClasses: FIELD_CLASSES,
  storeSecrets: STORE_SECRETS,
  settingsFormats: SETTINGS_FORMATS,
};
