import type { ProductObjects } from "../../kube/read/products.ts";
import { FIELD_CLASSES } from "./fields.ts";
import { SETTINGS_FORMATS } from "./formats.ts";
import { REDIS_FAILOVER } from "./operator.ts";
import { STORE_SECRETS } from "./secrets.ts";

/** Its words are the name of a master, its host, its port and the quorum. */
const SENTINEL_MONITOR = /^\s*sentinel monitor [\w.-]+ [\w.-]+ \d{1,5} \d{1,2}\s*$/;

export const OBJECTS: ProductObjects = {
  operators: [REDIS_FAILOVER],
  plainSettings: [SENTINEL_MONITOR],
  fieldClasses: FIELD_CLASSES,
  storeSecrets: STORE_SECRETS,
  settingsFormats: SETTINGS_FORMATS,
};
