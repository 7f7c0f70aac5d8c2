// Generated from src/products/*/storage.ts by npm run docs.
import { STORAGE as ceph } from "../ceph/storage.ts";
import { STORAGE as longhorn } from "../longhorn/storage.ts";
import { STORAGE as portworx } from "../portworx/storage.ts";

export const STORAGE_BY_PRODUCT = {
  ceph,
  longhorn,
  portworx,
};
