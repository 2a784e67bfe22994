/** A problem that the user can fix. Its message is shown without a stack trace. */
export class UserError extends Error {}

/**
 * The code of an error from the operating system, such as `ENOENT`.
 * @param {unknown} error
 * @returns {string | undefined}
 */
export function errorCode(error) {
  return error instanceof Error && "syscall" in error && "code" in error ? String(error.code) : undefined;
}
