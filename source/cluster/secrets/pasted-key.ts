/** Whether a name may be a key that somebody has pasted in its place. A key is a long run of letters and digits, and a name has short words. */
export function isLikeKey(name: string): boolean {
  return name.split(/[^A-Za-z0-9]/).some(word => word.length >= (/\d/.test(word) ? 20 : 28));
}

/** Whether a path may end in a key in Base64, which has slashes too. Its letters change between small and capital far more often than those of a name. */
export function endsLikeKey(path: string): boolean {
  const end = /[A-Za-z0-9+/=]{30,}$/.exec(path.slice(-60))?.[0] ?? '';
  return end.split(/[a-z0-9][A-Z]/).length > 3;
}

/** Whether a word under `environment` may be printed. Any other word than a usual name in capitals may be a key, a topic or a password. */
export function isVariableName(name: string): boolean {
  return !/[a-z]/.test(name) && !isLikeKey(name);
}

/** The words that follow "the variable" in a message. */
export function shownVariable(name: string): string {
  return isVariableName(name) ? name : 'that `environment` names';
}
