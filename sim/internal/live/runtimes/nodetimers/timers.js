// Node loads this before a program on the jumping clock. KafkaJS has two timers for each connection, which only look at its queue of
// requests: one always runs again after 1 ms, and one every 100 ms. Here both wait a second. They still keep the process alive.
'use strict';

const IDLE_MS = 1000;

// lengthen changes the delay of the timers that fit. A bundler keeps the names of methods, so the source of a callback shows its owner.
function lengthen(name, fits, calls) {
  globalThis[name] = new Proxy(globalThis[name], {
    apply(start, self, args) {
      const [callback, delay] = args;
      if (fits(delay) && typeof callback === 'function' && Function.prototype.toString.call(callback).includes(calls)) {
        args[1] = IDLE_MS;
      }
      return Reflect.apply(start, self, args);
    },
  });
}

// The delay is negative only if no request waits.
lengthen('setTimeout', (delay) => delay < 0, 'this.throttleCheckTimeoutId');
lengthen('setInterval', (delay) => delay === 100, '.timeoutRequest()');
