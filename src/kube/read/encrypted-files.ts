/** Recognises the files that are encrypted as a whole, so that not even their keys can be read. */
import { decodeText } from "../../base/units/text.ts";

const TOOLS = [
  { header: "\0GITCRYPT\0", name: "git-crypt", command: "git-crypt unlock" },
  { header: "$ANSIBLE_VAULT;", name: "Ansible Vault", command: "ansible-vault decrypt" },
];

const HEADER_BYTES_MAX = 16;

/** Returns a phrase with the tool and the way out, which starts with "encrypted with". */
export function encryptionOf(content: string | Uint8Array = ""): string | undefined {
  const text = typeof content === "string" ? content : decodeText(content.subarray(0, HEADER_BYTES_MAX));
  const tool = TOOLS.find(({ header }) => text.startsWith(header));
  return tool && `encrypted with ${tool.name}; decrypt it first (${tool.command})`;
}
