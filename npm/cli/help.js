import { DEFAULT_PORT } from "./serve.js";

/** The help of the two commands that only the npm package has. */
export const HELP = `Usage:
  replicarium serve [--port PORT] [--no-open] [--course FOLDER]
  replicarium site DIR [--course FOLDER]

Commands:
  serve          Serve the playground and the course on this computer, and open them in the browser
  site DIR       Write the static site into DIR, or update the one there. Your other files are kept

Options:
  --course FOLDER
                 Show only the course in this folder, without its solutions
  --no-lint      Take the course even if \`lint\` finds problems in it
  --port PORT    The port to serve on; 0 picks any free one [default: ${DEFAULT_PORT}, or the next free one]
  --no-open      Don't open the browser
  -h, --help     Print this help

\`replicarium --help\` lists the other commands.`;
