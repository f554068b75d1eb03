// Tells the type checker what this application keeps in a session.
import "express-session";

declare module "express-session" {
  interface SessionData {
    user: string;
    visits: number;
  }
}
