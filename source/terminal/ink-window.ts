import {type AppProps, render, type TerminalSuspension, useApp} from 'ink';
import {createElement, createRef, type ReactNode, type Ref, useImperativeHandle} from 'react';

/** A running Ink instance. */
export type InkWindow = {
  /** Replaces the displayed element. All components lose their state. */
  show(element: ReactNode): void;
  /** Forgets the last frame, so that the next one is drawn in full. */
  clear(): void;
  /** Resolves when Ink has written the frame of the present state. */
  drawn(): Promise<void>;
  suspend(): Promise<TerminalSuspension> | undefined;
  close(): void;
};

/** Lets Ink draw an element on a stream. An error in a component ends the program as a crash. */
export function openInkWindow(stdout: NodeJS.WritableStream, first: ReactNode): InkWindow {
  const app = createRef<AppProps>();
  let key = 0;
  const root = (element: ReactNode) => createElement(Root, {key: key++, app, element});
  const ink = render(root(first), {
    stdout,
    alternateScreen: true,
    incrementalRendering: true,
    interactive: true,
    maxFps: 60,
    patchConsole: false,
    exitOnCtrlC: false,
  });
  void ink.waitUntilExit();
  return {
    show: element => ink.rerender(root(element)),
    clear: ink.clear,
    drawn: ink.waitUntilRenderFlush,
    suspend: () => app.current?.suspendTerminal(),
    close: ink.unmount,
  };
}

/** The root component. It exposes Ink's app, because only a component can reach `suspendTerminal`. */
function Root({app, element}: {app: Ref<AppProps>; element: ReactNode}): ReactNode {
  const own = useApp();
  useImperativeHandle(app, () => own);
  return element;
}
