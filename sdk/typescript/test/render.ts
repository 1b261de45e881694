// Renders hooks without a DOM, as React Native does.

import type { TestContext } from "node:test";
import type { Device } from "@tidemark/device";
import { DeviceProvider } from "@tidemark/device/react";
import { Component, createElement, StrictMode, useEffect, type ReactElement, type ReactNode } from "react";
import { create } from "react-test-renderer";
import { Log } from "./support.js";

Object.assign(globalThis, { IS_REACT_NATIVE_TEST_ENVIRONMENT: true });
const rootOptions = { unstable_isConcurrent: true, unstable_strictMode: true };

class Boundary extends Component<{ errors: Log<Error>; children?: ReactNode }> {
  override state = { failed: false };

  static getDerivedStateFromError(): object {
    return { failed: true };
  }

  override componentDidCatch(error: Error): void {
    this.props.errors.add(error);
  }

  override render(): ReactNode {
    return this.state.failed ? null : this.props.children;
  }
}

/** Screen is a component in StrictMode that calls a hook. */
export class Screen<Argument, Result> {
  readonly errors = new Log<Error>();
  readonly #root = create(createElement(StrictMode), rootOptions as never);
  readonly #probe: (props: { argument: Argument; results: Log<Result> }) => null;

  constructor(t: TestContext, useHook: (argument: Argument) => Result) {
    this.#probe = ({ argument, results }) => {
      const result = useHook(argument);
      useEffect(() => results.add(result));
      return null;
    };
    t.after(() => this.#root.unmount());
  }

  /** Renders, and returns each result that is committed until the next call. Another key replaces the component. */
  render(argument: Argument, device?: Device, key?: string): Log<Result> {
    const results = new Log<Result>();
    let tree: ReactElement = createElement(this.#probe, { argument, results, key });
    if (device) tree = createElement(DeviceProvider, { device }, tree);
    this.#root.update(createElement(StrictMode, null, createElement(Boundary, { errors: this.errors }, tree)));
    return results;
  }
}
