/**
 * `npm run validate:requests -- FOLDER...` compares the findings of `seatrial check` with recorded requests.
 * docs/validation/requests.md has the method.
 *
 * The exit code is 0 if every pair of Service and incident agrees, 1 if one does not, and 2 for invalid arguments or
 * files.
 */
import { validateRequests } from "./command.ts";

process.exitCode = await validateRequests(process.argv.slice(2), console);
