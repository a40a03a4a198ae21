import {bad, type Problem} from '../../cluster/problem.ts';
import type {EncodingGuess} from './guess-encoding.ts';

/** Tells a person in which encoding lines are read that are not UTF-8; not if that is certain, and nothing else was said before. */
export function encodingNotes(tell: ((note: Problem) => void) | undefined): (guess: EncodingGuess) => void {
  let hasNote = false;
  return guess => {
    // What was said before is no longer true.
    if (guess.isCertain && !hasNote) return;
    hasNote = true;
    tell?.(notUtf8(guess));
  };
}

/** What the log may be instead is what a person would try next. */
function notUtf8({encoding, next}: EncodingGuess): Problem {
  const remedy = `if that is wrong, try --encoding ${next}`;
  return bad('configuration', `not UTF-8, read as ${encoding}`, {remedy}).problem;
}
