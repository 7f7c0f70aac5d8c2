export async function concepts(_page) {}
