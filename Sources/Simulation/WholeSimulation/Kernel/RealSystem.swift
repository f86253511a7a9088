internal import CLinux

/// Lets the calling thread make real system calls again, so that it can report a failed invariant before the process ends.
package func returnToRealSystem() { clinux_set_simulation(nil, nil) }
