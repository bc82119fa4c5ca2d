/* The program of a pod's sandbox: holds its namespaces, reaps its orphans, and ends when asked to. */
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

static void stop(int signal) {
  (void)signal;
  _exit(0);
}
static void reap(int signal) {
  (void)signal;
  while (waitpid(-1, 0, WNOHANG) > 0) {
  }
}
int main(int argc, char** argv) {
  if (argc > 1 && strcmp(argv[1], "-v") == 0) return 0; /* kubeadm's test of a cluster's health */
  signal(SIGTERM, stop);
  signal(SIGINT, stop);
  signal(SIGCHLD, reap);
  for (;;) pause();
}
