// Generated from src/products/*/mesh.ts by npm run docs.
import { MESH as dapr } from "../dapr/mesh.ts";
import { MESH as istio } from "../istio/mesh.ts";
import { MESH as linkerd } from "../linkerd/mesh.ts";

export const MESH_BY_PRODUCT = {
  dapr,
  istio,
  linkerd,
};
