/** The extensions by which a command recognises a policy file. Python files run as child processes. */
export const PYTHON_EXTENSION = ".py";
export const POLICY_EXTENSIONS: readonly string[] = [".ts", ".mts", ".js", ".mjs", PYTHON_EXTENSION];
