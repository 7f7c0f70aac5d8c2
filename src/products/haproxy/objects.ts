import type { ProductObjects } from "../../kube/read/products.ts";
import { ANNOTATION_CLASSES } from "./annotations.ts";
import { ROUTE_FIELDS, ROUTE_KIND } from "./openshift-routes.ts";

export const OBJECTS: ProductObjects = {
  annotationClasses: ANNOTATION_CLASSES,
  kinds: [ROUTE_KIND],
  fieldClasses: [ROUTE_FIELDS],
};
