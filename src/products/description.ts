/** The form of src/products/NAME/description.ts, from which the product's page of the manual is generated. */
export interface Description {
  readonly title: string;
  readonly category: "database" | "broker" | "operator" | "storage system" | "load balancer" | "mesh";
  /** What Seatrial simulates of it, as one sentence without a full stop. */
  readonly summary: string;
  /** Matches the words that identify it in code. A test forbids them outside src/products. */
  readonly names: RegExp;
  /** Paragraphs of Markdown with what its definitions cannot show: the rule, its reasons and its limits. */
  readonly details?: readonly string[];
  /** Where its behaviour was read, besides the sources of its profiles, settings and procedures. */
  readonly sources?: readonly string[];
}
