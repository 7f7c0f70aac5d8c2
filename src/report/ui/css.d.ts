/** Components import their stylesheets, and esbuild bundles them. */
declare module "*.css";
