import { KnownProducts } from "../kube/read/products.ts";
import { OBJECTS_BY_PRODUCT } from "./lists/objects.ts";

export const KNOWN_PRODUCTS = new KnownProducts(Object.values(OBJECTS_BY_PRODUCT));
