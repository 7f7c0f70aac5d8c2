import type { ProductObjects } from "../../kube/read/products.ts";
import { FIELD_CLASSES } from "./fields.ts";
import { MINIO_TENANT } from "./operator.ts";
import { STORE_SECRETS } from "./secrets.ts";

export const OBJECTS: ProductObjects = {
  operators: [MINIO_TENANT],
  fieldClasses: FIELD_CLASSES,
  storeSecrets: STORE_SECRETS,
};
