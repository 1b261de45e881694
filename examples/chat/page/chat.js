var _=class extends Error{constructor(t,i,r){super(i,r);this.reason=t}reason;name="DeviceError"},Ge=class extends _{constructor(e="\
the user is signed out"){super("SIGNED_OUT",e)}};function de(s,e){return s instanceof _?s:new _(e,String(s),{cause:s})}var Ve=()=>new _(
"CLOSED","the device is closed"),oe=(s="the device is not connected")=>new _("OFFLINE",s);var Gi={};function le(s,e,t){if(s)return s;let i=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new _("UNSUPPORTED",`${i}There is no ${e} here: ${t}`)}function $n(s,e,t){if(s?.byteLength===e)return new Uint8Array(
s);throw new _("INVALID_ARGUMENT",`${t} of setCryptography must return ${e} bytes`)}function Vi(s){return Gi.randomBytes?
$n(Gi.randomBytes(s),s,"randomBytes"):(le(globalThis.crypto?.getRandomValues,"crypto.getRandomValues","pass randomBytes \
to setCryptography"),crypto.getRandomValues(new Uint8Array(s)))}function Pt(){let s=Vi(16);return s[6]=s[6]&15|64,s[8]=s[8]&
63|128,Array.from(s,t=>t.toString(16).padStart(2,"0")).join("").replace(/(.{8})(.{4})(.{4})(.{4})/,"$1-$2-$3-$4-")}async function St(s){
if(Gi.sha256)return $n(await Gi.sha256(s),32,"sha256");let e=globalThis.process?.getBuiltinModule?.("node:crypto");if(e?.
hash)return e.hash("sha256",s,"buffer");let t=le(globalThis.crypto?.subtle,"crypto.subtle","pass sha256 to setCryptograp\
hy");return new Uint8Array(await t.digest("SHA-256",s))}async function Wn(){for(let s of["TextEncoder","atob","btoa"])le(
globalThis[s],s,"add a polyfill");Vi(1),await St(new Uint8Array(1))}var dd,Gn,ee=s=>(dd??=new(le(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(s);function Oe(s){let e="";
for(let t of typeof s=="string"?ee(s):s)e+=String.fromCharCode(t);return btoa(e)}function qr(s=""){let e=atob(s),t=new Uint8Array(
e.length);for(let i=0;i<t.length;i++)t[i]=e.charCodeAt(i);return t}function lt(s){return s.length/4*3-(s.endsWith("==")?
2:s.endsWith("=")?1:0)}var Vn=s=>qr(s.payload),Ee=s=>(Gn??=new(le(globalThis.TextDecoder,"TextDecoder","add a polyfill")),
Gn.decode(Vn(s))),m=s=>Number(s??0),u=s=>m(s?.seq_id),U=(s="")=>s.split("#",1)[0]||s;function _t(s){let[e="",t=""]=/\.(\d+)/.
exec(s)??[];return BigInt(Date.parse(s.replace(e,"")))*1000000n+BigInt(t.padEnd(9,"0").slice(0,9))}var O=s=>s?Date.parse(
s):0;function te(s,e){for(let t=0,i=Math.min(s.length,e.length);t<i;t++)if(s.charCodeAt(t)!==e.charCodeAt(t))return s.codePointAt(
t)-e.codePointAt(t);return s.length-e.length}var je="tidemark.tags",li=16,Ke="@all",ci=s=>"@"+s,ae=s=>"thread/"+s,Kn=s=>s&&BigInt(s)<1n<<63n?Number(s):0,ve=(s="")=>Kn(
/^thread\/([1-9]\d*)$/.exec(s)?.[1]);function At(s=""){let[,e,t,i=""]=/^(un)?react\/([1-9]\d*)\/(.+)$/s.exec(s)??[],r=Kn(
t);return r&&ee(i).length<=64?{target:r,key:i,removed:!!e}:void 0}function Fr(s){if(s.length>li||new Set(s).size<s.length)
return"must be at most 16, each once";for(let e of s){if(typeof e!="string"||!/^[^\p{Cc}\p{Cs}]+$/u.test(e)||ee(e).length>
128)return"must have 1 to 128 bytes of Unicode without control characters";if(e.startsWith("thread/")&&!ve(e))return"mus\
t name a thread as thread/SEQ";if(/^(un)?react\//.test(e)&&(!At(e)||s.length>1))return"must have a reaction alone, with \
a SeqId and a key of 1 to 64 bytes"}return s.filter(ve).length>1?"must name at most one thread":void 0}function Ur(s){let e=s?.[je];
return e?e.split(`
`):[]}function Q(s){if(!s||s.source||s.revises)return[];let e=m(s.thread_seq_id),t=Ur(e?Rt(s.attributes,e):s.attributes);
return t.length===0||Fr(t)?[]:t}function Rt(s,e){let t=/^(thread|react|unreact)\/\d+/,i=Q({attributes:s}).map(r=>r.replace(
t,"$1/"+e));return i.some(r=>t.test(r))||i.push(ae(e)),{...s,[je]:i.join(`
`)}}var S=s=>ve(Q(s).find(ve)),B=s=>At(Q(s)[0]),Ie=s=>B(s)?.target??S(s),ze=(s,e)=>Q(s).some(t=>t===Ke||t===ci(e));function fe(s,{type:e="",payload:t="",attributes:i={}}){let r={...s,type:e,payload:t,attributes:i};return delete r.withheld,
r}var Dt=s=>!s.source&&!!s.revises,qe=s=>!s.revises&&!s.silent,ct=(s,e)=>!!s.threads&&S(e)>0,ut=(s,e)=>(s.tag??"")===(e.
tag??"")&&!s.withoutReplies==!e.withoutReplies,mt=(s,e)=>!B(e)&&(!s.tag||Q(e).includes(s.tag))&&!(s.withoutReplies&&S(e)),
Ki=(s,e)=>e.kind!=="append"||mt(s,e);var Lt="NOT_ATTEMPTED";function j(s){return!s||s.title===Lt?!0:s.retry_after_millis!==void 0||(s.status??0)>=500||s.status===
401}var Pe=s=>s?.title==="UPGRADE_INCOMPLETE"||s?.status===501;function zn(s,e){let t=[s].flat(),i=o=>/^(https|wss):/.test(o),r=Math.floor(Math.random()*t.length),n;return o=>{let a=t[r++%
t.length].replace(/\/$/,""),d=n&&(i(n)||!i(a))?n:a;return n=void 0,e(d,{frame(l){n=l.goodbye?.metadata?.elsewhere??n,o.frame(
l)},closed:l=>o.closed(l)})}}var zi=new WeakMap,ht=class extends _{constructor(){super("OFFLINE","the stream has to be o\
pened again")}};var Ct=class extends _{constructor(t){super(t.title??"",`${t.title}: ${t.detail}`);this.problem=t}problem},ld=3e4,Jn=1e4,
cd=25e3,ud=3e5,Nr=8,Qn=2**40,Ji=class{constructor(e,t){this.options=e;this.owner=t;this.#p(ld),this.#v().catch(i=>this.end(
i))}options;owner;#e=new Set;#t=new Map;#i=[];#s=[];#r;#n=!1;#o=Qn;#a=0;#d=0;#l=0;#c=0;#u;#m;welcome={};welcomed=!1;upgraded=!1;async#v(){
let{user:e,device:t,appVersion:i,dial:r}=this.options,n=await this.options.token?.();if(this.#n)return;this.#r=r({frame:a=>this.#w(
a),closed:a=>this.end(a)});let o={user:e,device:t,token:n,app_version:i};zi.set(o,async()=>{this.upgraded=!0,this.#n||await this.
owner.upgraded()}),this.#y({hello:o},a=>{if(!a.welcome)return this.end(oe("the gateway has sent no welcome"));this.welcome=
a.welcome,this.welcomed=!0,this.#s=[];for(let d=0;d<Nr;d++)this.#f(d);this.owner.welcomed(),this.#O(Math.min(Math.max(a.
welcome.heartbeat_millis??0,100),cd)),this.#x(a.welcome)})}get dialled(){return!!this.#r}end(e){if(!this.#n){this.#n=!0,
this.#e.forEach(clearTimeout),this.#r?.close();for(let t of this.#i.splice(0))t.reject(e instanceof ht?e:oe());this.owner.
ended(de(e,"OFFLINE"))}}send(e){this.#n||(this.#l=Date.now(),e.append&&!this.welcomed&&this.#s.push(e),this.#r.send(e))}call(e){
return new Promise((t,i)=>{if(this.#n)throw oe();let r=this.#i.push({request:e,resolve:t,reject:i})-1;r<Nr&&this.welcomed&&
this.#f(r)})}#f(e){let t=this.#i[e];t&&this.#y(t.request,i=>{this.#i.splice(this.#i.indexOf(t),1),this.#f(Nr-1),t.resolve(
i)})}watch(e){if(!this.welcomed)return;let t=this.#m;this.#m=e,t||this.#b()}#b(){let e=this.#m;this.#y({watch:{...e,merge_receipts:this.
welcome.merges_receipts||void 0}},({problem:t})=>{t&&j(t)?this.#g(1e3,()=>this.#b()):this.#m!==e?this.#b():this.#m=void 0})}probe(){
if(!this.welcomed)return;let e=Date.now(),t=this.#r.pongTime??Jn;this.#p(t);let i=this.#y({ping:{}},({pong:r={}})=>this.#S(
e,r));this.#g(t,()=>this.#t.delete(i))}#w(e){if(this.#n)return;if(this.#a++,this.#d=Date.now(),((e.problem??e.report_failed?.
problem)?.status??0)>=500&&(this.#c=0),e.goodbye){for(let{id:r}of this.#s)this.owner.frame({id:r,problem:{title:Lt}});return this.
end(new Ct(e.goodbye))}let t=m(e.id);if(t<Qn)return this.owner.frame(e);let i=this.#t.get(t);this.#t.delete(t),i?.(e)}#y(e,t){
let i=++this.#o;return this.#t.set(i,t),this.send({...e,id:String(i)}),i}#g(e,t){if(this.#n)return;let i=setTimeout(()=>this.#e.
delete(i)&&t(),Math.min(e,2**31-1));this.#e.add(i)}#p(e){let t=this.#a;this.#g(e,()=>this.#a===t&&this.end(oe("the gatew\
ay is silent")))}#O(e){let t=Date.now(),i=t-Math.min(this.#d,this.#l),r=this.upgraded&&t-this.#c<ud&&i>=0&&i<e,n=t+e-(r?
i:0);r||this.probe(),this.#g(n-t,()=>{Date.now()>n+e+Jn?this.end(oe("the device has slept")):this.#O(e)})}#S(e,t){let i=Math.
abs(Date.now()-e)/2,r=this.#r.clockStep??1,n=Math.round(m(t.clock_millis)+r/2-e-i),o=Math.ceil(i+r/2)+1,a=this.#u,d=a&&Math.
abs(n-a.clockOffset)>o+a.clockError;m(t.clock_millis)&&(!a||o<=a.clockError||d)&&(this.#u={clockOffset:n,clockError:o}),
this.#c=t.cluster_available?Date.now():0,this.owner.pong(!!t.cluster_available,this.#u)}#x({expires_in_millis:e}){let{token:t}=this.
options;if(e===void 0||!t)return;let i=m(e)/2,r=o=>this.#x(o?.welcome??{expires_in_millis:String(i)}),n=async()=>this.#y(
{renew:await t()},r);this.#g(Math.max(i,100),()=>n().catch(()=>r()))}};var md=1e3,Yn=3e4,Qi=class{constructor(e,t){this.options=e;this.subscriber=t;let{signal:i}=this.#o;globalThis.addEventListener?.(
"online",()=>this.#a(!0),{signal:i}),globalThis.addEventListener?.("offline",()=>this.#a(!1),{signal:i});let r=()=>document.
hidden?t.suspending():this.#d();globalThis.document?.addEventListener("visibilitychange",r,{signal:i});let n={signal:i,capture:!0};
globalThis.document?.addEventListener("freeze",()=>t.suspending(),n),globalThis.addEventListener?.("pagehide",()=>t.suspending(),
n),this.#m()}options;subscriber;status={phase:"connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#e;#t;#i=0;#s;#r=!0;#n=!1;#o=new AbortController;setOnline(e){
this.#r=e,this.#l(e?"connecting":"offline")}fail(e){this.#o.abort(),this.#l("failed",e)}watch(e){this.#s=e,this.status.phase===
"online"&&this.#e.watch(e)}async call(e){if(this.status.phase!=="online")throw oe();return this.#e.call(e).catch(t=>t instanceof
ht?this.call(e):Promise.reject(t))}#a(e){this.#r&&this.status.phase!=="stopped"&&this.#l(e?"connecting":"offline")}#d(){
this.status.phase==="online"?this.#e.probe():this.status.phase==="connecting"&&!this.#e&&this.#l("connecting")}#l(e,t){this.
status.phase!=="failed"&&(this.#e?.end(oe()),clearTimeout(this.#t),this.#i=0,this.#c(e,t),e==="connecting"&&this.#m())}#c(e,t){
this.#u({phase:e,error:t&&{reason:t.reason,message:t.message}})}#u(e){this.status={...this.status,...e},this.subscriber.
statusChanged()}#m(){let e=Date.now(),t=async()=>{try{return await this.options.token()}catch(r){throw r instanceof Ge&&
queueMicrotask(()=>i.end(r)),r}},i=new Ji({...this.options,token:this.options.token&&t},{upgraded:()=>this.subscriber.connected(
i),welcomed:()=>{this.#u({phase:"online",error:void 0,clusterAvailable:!0,receiptsOnScreen:i.upgraded}),i.upgraded||this.
subscriber.connected(i),this.#s&&i.watch(this.#s)},frame:r=>this.subscriber.frame(r),pong:(r,n)=>this.#u({clusterAvailable:r,
...n}),ended:r=>{if(this.#e=void 0,(i.welcomed||i.upgraded)&&this.subscriber.disconnected(),r instanceof ht&&i.welcomed)
return this.#m();i.welcomed||(this.#n||=i.dialled&&!(r instanceof Ct)),Date.now()-e>Yn&&(this.#i=0),this.#v(r)}});this.#e=
i}#v(e){if(e instanceof Ge)return this.#c("stopped",e);let t=e instanceof Ct?e.problem:void 0;if(t?.title==="REPLACED"&&
this.#n)this.#n=!1;else if(!j(t)||t?.status===401&&!this.options.token)return this.#c("stopped",e);let i=Math.random()*Math.
min(md*2**this.#i++,Yn);this.#c("connecting",e),this.#t=setTimeout(()=>this.#m(),t?.retry_after_millis??i)}};var g=(s,e=Number.MAX_SAFE_INTEGER)=>({first:s,last:e}),L=s=>g(s,s);function w(s,e){for(let t=0,i=s.length;t<i;){let r=t+
i>>>1,n=s[r];if(n.last<e)t=r+1;else if(n.first>e)i=r;else return n}}function Br(s,e){return e.last<e.first||(w(s,e.first)?.
last??-1)>=e.last}function A(s,e){if(e.last<e.first)return s;let t=[],i=[];for(let r of s)r.last+1<e.first?t.push(r):r.first>
e.last+1?i.push(r):e=g(Math.min(r.first,e.first),Math.max(r.last,e.last));return[...t,e,...i]}function P(s,e){if(e.last<
e.first)return s;let t=[];for(let i of s)i.first<e.first&&t.push(g(i.first,Math.min(i.last,e.first-1))),i.last>e.last&&t.
push(g(Math.max(i.first,e.last+1),i.last));return t}function Je(s,e){return s.map(t=>g(Math.max(t.first,e.first),Math.min(
t.last,e.last))).filter(t=>t.first<=t.last)}function Xn(s,e,t){for(let i of[...Je(s,g(1,e))].reverse()){if(i.last+1-i.first>=
t)return i.last+1-t;t-=i.last+1-i.first}return 1}var Yi=class{#e=[];send(e,t,i){let r=this.#e.length>0;for(let n of t)this.#e.push([e,n]);r||(t.some(n=>n.open)?i.then(()=>this.
flush()):this.flush())}flush(){for(let[e,t]of this.#e.splice(0))e.send(t)}};var mi="a",Xi="b",Zi=s=>"t"+s,Et=(s,e)=>`m${s}${$r(e)}`,Qe=(s,e)=>`s${s}${$r(e)}`,hi=s=>"p"+s,Hr=s=>"o"+$r(s),$r=s=>s.
toString(16).padStart(16,"0");async function ye(s,e,t){return(await s.scan(e,t)).map(([i,r])=>{try{let n=JSON.parse(r);if(n?.
constructor!==Object)throw new TypeError("no object");return n}catch(n){throw Ye(`the record ${JSON.stringify(i)} cannot\
 be read`,n)}})}function Ye(s,e){return new _("CORRUPT","the local store is damaged: "+s,{cause:e})}var es=()=>new _("NE\
WER","the local store was written by a newer version");async function Zn(s,e,t){let[i]=await ye(s,mi,mi),r=i??{layout:t.
length,reader:e,history:""},n=()=>({deletes:[],puts:new Map([[mi,JSON.stringify(r)]])});if(i||await s.commit(n()),r.reader!==
e)throw new _("OTHER_ACCOUNT","the local store belongs to another account: "+r.reader);if(!(r.layout>=0&&r.layout<=t.length))
throw es();for(let o of t.slice(r.layout)){r.layout++;let a=n();await o(s,a),await s.commit(a)}return r}var ts=s=>s.commit(
{deletes:[["","\uFFFF"]],puts:new Map});function is({history:s}){let[,e,t]=/^(.+)\/(\d+)$/s.exec(s)??[];return e?{cluster_id:e,epoch:Number(t)}:void 0}var ss="REVISION_CONFLICT",Y="DIVERGED",jt="PARTICIPANTS_CHANGED",Se=s=>!s.reason&&(s.state==="queued"||s.state==="unkno\
wn"),Fe=s=>s.kind==="append"||s.kind==="edit",It=s=>!!s.restored&&Fe(s)&&Se(s),fi=s=>s.kind==="append"&&!B(s);var I={Background:0,Followed:1,OnScreen:2},x={NoDoubt:0,Suspected:1,Restored:2},pi="tidemark.lifetime",rs=100*365*86400,
eo=(s="")=>/^[1-9]\d*$/.test(s)&&Number(s)<=rs?Number(s):0;function se(s){return 1e3*eo(s.attributes?.[pi])}var ns=s=>eo(
s.attributes?.["tidemark.timer"]),q=s=>Math.max(s.floor,(s.expired??0)+1),gi=["everything","mentions","named-mentions","\
nothing"],os=s=>!/^(inbox\/|settings\/|_)/.test(s),to=["newest","attributes","role","left","joinedMillis","hidden","hidd\
enAt","rewound","cleared","hiding","audience","clearedTo","recalled","unreached","dropped","leftAt","lostAfterMillis","m\
uted","mutedUntilMillis","pinned","markedUnread","dialogAttributes","dialog","unsent","unreadMentions","nextMention","un\
sentTags","selections","expired","expiredMillis","collapsedThreads","unreadReplies","unreadThreads","threads","mainLine",
"mainOnly","unsentRead","unsentFollows","revived","hiddenTo","direct","newestBlocked","notificationLevel","timerSeconds",
"timers","blanks","blankMillis","unsummed","termless"],qt="tidemark.silent";function pe(s,e=0){return{id:s,priority:I.Background,
intervals:[],floor:1,complete:e,digest:"",announced:e,read:0,readAcked:0,delivered:e,unread:0,counted:e,stale:!1,consumed:e,
activityMillis:0,doubt:x.NoDoubt,listed:!1,fromNow:!1}}function T(s,e,t){if(!s)throw new _("INVALID_ARGUMENT",`${e} ${t}`)}function Xe(s,e,t){T(typeof e=="string"&&!/\p{Cs}/u.
test(e),s,"must be valid Unicode"),T(ee(e).length<=t,s,`must have at most ${t} bytes`)}function bi(s,e,t){T(/^\P{Cc}+$/u.
test(e),s,"must not be empty, or contain control characters"),Xe(s,e,t)}var as=s=>bi("timeline",s,320),io=s=>/^[^\p{Cc}\p{Cs}]+$/u.
test(s)&&ee(s).length<=320;function G(s,e){T(Number.isSafeInteger(e)&&e>=0,s,"must be a whole number, and not negative")}
function Wr(s){bi("user",s,255),T(!/#|^_|^role:/.test(s),"user",'must not contain "#", or begin with "_" or "role:"')}function so({
user:s,device:e,maxBehind:t=0}){Wr(s),bi("device",e,64),bi("user#device",`${s}#${e}`,255),G("maxBehind",t)}function ro(s){
let{kind:e,id:t,timeline:i,target:r=0,type:n,payload:o,attributes:a,clientTime:d,expectedRevision:l}=s;as(i),bi("message\
_id",t,255),Xe("type",n??"",255),T(lt(o??"")<=262144,"payload","must have at most 256 KiB");let c=Object.entries(a??{}).
flat();for(let V of[...c,c.join("")])Xe("attributes",V,4096);T(a?.[""]===void 0,"attributes","must not have an empty key"),
ft("tags",Ur(a));let h=e==="append"&&a?.[qt]!==void 0;T(h||!B(s),"tags","has a reaction, which must be a silent append"),
T(!d||/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,9})?(Z|[+-]\d\d:\d\d)$/.test(d)&&!isNaN(Date.parse(d)),"client_time","must\
 be in RFC 3339"),G("target",r);let v=e==="edit"||e==="recall",E=v?r>0:(e==="append"||e==="leave")&&r===0;T(E,"kind","mu\
st be append or leave without a target, or edit or recall with one");let R=s.timerSeconds??0;T(R!==s.timerSeconds||fi(s),
"timerSeconds","goes with an append that is no reaction"),G("timerSeconds",R),T(R<=rs,"timerSeconds","must be at most "+
rs),l!==void 0&&(T(v,"expectedRevision","goes with an edit or a recall only"),G("expectedRevision",l))}function ft(s,e){
let t=Fr(e);T(!t,s,t??"")}function no(s,e,t){as(s),Xe("type",e,255),T(lt(t)<=16384,"payload","must have at most 16 KiB")}var oo=1e3,hd=100;function ds(s,e){let t=new Set(s);for(let{user:i,blocked:r}of e)r?t.add(i):t.delete(i);return t}var ls=class{constructor(e,t){
this.ledger=e;this.link=t}ledger;link;#e={users:[],version:0,history:"",unsent:[],own:[]};#t=new Set;#i=!1;async load(){
let[e=this.#e]=await ye(this.ledger.store,Xi,Xi);if(![e.users,e.unsent,e.own].every(Array.isArray))throw Ye("the blocks \
lack a field");this.#e=e,this.#t=ds(e.users,e.unsent)}users(){return[...this.#t].sort(te)}has(e){return this.#t.has(U(e))}check(e,t){
Wr(e),T(e!==this.ledger.config.user,"user","must be another user");let i=!t||this.has(e)||this.#t.size<oo;T(i,"user",`ca\
nnot be blocked: the limit is ${oo} users`)}set(e,t){this.#e.unsent=[...this.#e.unsent.filter(i=>i.user!==e),{user:e,blocked:t}],
this.#s()}#s(){let e=this.#t;if(this.#t=ds(this.#e.users,this.#e.unsent),this.ledger.batch.puts.set(Xi,JSON.stringify(this.#e)),
!(e.size===this.#t.size&&[...e].every(t=>this.#t.has(t)))){this.ledger.out.blocksChanged=!0;for(let t of this.ledger.timelines.
values())this.has(t.newest?.sender)!==!!t.newestBlocked&&this.ledger.change(t.id)}}request(e){let{users:t,version:i,history:r,
unsent:n}=this.#e,{blocksVersion:o}=this.link;if(!this.link.hasTerms()||this.link.busy.has("blocks"))return;let a=(t.length>
0||i>0)&&r!==this.ledger.account.history;o!==void 0&&(o!==i||a)?this.#r(o):e&&n.length>0&&this.#n()}#r(e){let{history:t}=this.
ledger.account;this.link.ask("blocks",{list_blocks:{user:this.ledger.config.user}},({list_blocks:i,problem:r})=>{if(!i&&
j(r))return this.link.pause(r);if(t!==this.ledger.account.history||(this.link.blocksVersion===e&&(this.link.blocksVersion=
void 0),!i))return;let{users:n=[]}=i,{own:o,unsent:a}=this.#e;for(let d of t===this.#e.history?[]:o)!n.includes(d)&&!a.some(
l=>l.user===d)&&a.push({user:d,blocked:!0});this.#e={users:n,version:m(i.version),history:t,unsent:a,own:o.filter(d=>n.includes(
d))},this.#s()})}#n(){let e=(d,l)=>d.filter(c=>c.blocked===l),{unsent:t}=this.#e,{history:i}=this.ledger.account,r=[...e(
t,!1),...e(t,!0)].slice(0,this.#i?1:hd),[n,o]=[!0,!1].map(d=>e(r,d).map(l=>l.user)),a={user:this.ledger.config.user,block:n,
unblock:o};this.link.ask("blocks",{update_blocks:a},({update_blocks:d,problem:l})=>{if(!d&&j(l))return this.link.pauseOutbox(
l);let c=this.#e;if(d)c.users.length===0&&(c.history=i),c.users=[...ds(c.users,r)],c.own=[...ds(c.own,r)].sort(te);else if(r.
length>1){this.#i=!0;return}else this.ledger.emit({kind:"refused",timeline:this.ledger.settings,reason:l?.title??""});c.
unsent=c.unsent.filter(h=>!r.some(({user:b,blocked:v})=>b===h.user&&v===h.blocked)),this.#i&&=c.unsent.length>0,this.#s()})}};function $(s,e){let t=Object.entries(s??{}).filter(([i,r])=>r!==void 0&&!e?.(i,r));return t.length>0?Object.fromEntries(
t):void 0}var vi={"named-mentions":"NOTIFICATION_LEVEL_NAMED_MENTIONS",nothing:"NOTIFICATION_LEVEL_NOTHING"},cs={muted:void 0,
mutedUntilMillis:void 0,notificationLevel:void 0},Gr=(s,e)=>s.muted===e.muted&&s.mutedUntilMillis===e.mutedUntilMillis&&
s.notificationLevel===e.notificationLevel;function yi(s,e){let t=typeof e.muted=="boolean"?e:s;return $({...s,muted:t?.muted,
mutedUntilMillis:t?.mutedUntilMillis||void 0,notificationLevel:t?.notificationLevel&&vi[t.notificationLevel]&&t.notificationLevel,
pinned:e.pinned??s?.pinned,markedUnread:e.markedUnread??s?.markedUnread,attributes:$({...s?.attributes,...e.attributes})})}
function ao(s,e){let t={...s,attributes:$(s?.attributes,(i,r)=>e.attributes?.[i]===r)};return Gr(t,e)&&Object.assign(t,cs),
t.pinned===e.pinned&&(t.pinned=void 0),t.markedUnread===e.markedUnread&&(t.markedUnread=void 0),$(t)}function _e(s={},e){
if(!e)return s;let t=yi(s,e),i=e.muted===void 0?s.timed:void 0;return $({...t,timed:i,attributes:$(t?.attributes,r=>e.attributes?.[r]===
"")})??{}}var Ft=({payload:s})=>({muted:s===Oe("true")});var ge=(s=[],e)=>({summaries:s,replies:s,tags:new Set(e)}),us=s=>s.summaries.length+s.tags.size>0,ki=()=>({pages:[],unrevised:[],
fresh:ge(),asking:ge(),wished:ge(),countAt:0,reacted:0,sentMarks:new Map,replied:[],void:[]});function ms(s){s.selections=
void 0,s.views=ki()}function ce(s,e){let{tag:t="",withoutReplies:i=!1}=e;return s.selections?.find(r=>ut(r,e))??{tag:t,withoutReplies:i,
gaps:[],fetchedMillis:0}}var hs=(s,e)=>w(ce(s,{}).gaps,e)??(s.threads&&w(ce(s,{withoutReplies:!0}).gaps,e));function Ze(s,e){
s.selections&&=s.selections.map(t=>({...t,gaps:e(t)}))}function fs({views:s},e){for(let t of Q(e))for(let i of[s.fresh,s.
asking])i.summaries=P(i.summaries,L(Ie(e))),i.tags.delete(t)}function et({views:s}){for(let e of[s.fresh,s.asking])e.replies=
[],e.tags.clear()}function Ut({views:s}){s.fresh=ge(),s.asking=ge()}var Nt=(s,e)=>s.unsentTags?.find(t=>t.tag===e)?.read??
0;function wi(s,e){s.unsentTags=s.unsentTags?.some(e)?s.unsentTags.filter(e):void 0}var Bt=s=>s.threads?Math.max(s.threads.
read,s.unsentRead??0):0,pt=(s,e)=>s.unsentFollows?.find(t=>t.root===e)?.following;function xi(s,e){s.unsentFollows=s.unsentFollows?.
some(e)?s.unsentFollows.filter(e):void 0}var Ht={refused:!1,unfollowable:!1,unackable:!1,unsettable:!1,resubscribed:!1},Ti={...Ht,subscribed:!1,probed:!1,hiddenAsked:!1,
unaccounted:!1,movedBack:!1};function $t(s){let e=new Map(s.map(t=>[t.id,{t,turn:t.turn}]));return(t="")=>e.has(t)&&e.get(
t).turn===e.get(t).t.turn}var Wt="broadcast",Ae=-1/0;function Gt(s,e){return Object.assign(pe(s.id),s,{saved:e,wanted:[],
uncounted:!1,overtaken:!1,unseen:!1,previewed:0,turn:0,returned:!1,...Ti,expiryDue:0,copiesFrom:0,withheld:{last:0,millis:0},
views:ki()})}var H=s=>s.doubt!==x.NoDoubt||s.fromNow||!!s.joinedMillis;function X(s){s.doubt||=x.Suspected}function Vt(s,{
first:e,last:t}){s.wanted=A(s.wanted,g(Math.max(e,q(s)),Math.min(t,s.complete)))}function ps(s){return s.wanted.length>0&&
(s.wanted=s.intervals.reduce(P,s.wanted)),s.wanted}var gs=s=>s.intervals.length>0||!!s.newest;function Re(s,e){e>s.complete&&
(s.unreached=Math.max(s.unreached??0,e))}function tt(s){s.newest=void 0,s.unseen=!0,s.stale=!0}var Ue=(s,e=0)=>se(s)?e+se(
s):void 0;function Vr(s){s.markedUnread&&(s.unsent=yi(s.unsent,{markedUnread:!1}))}var gt=s=>!s.unackable&&(s.read>s.readAcked||
!!s.unsentRead||!!s.rewound||!!s.cleared);function bs(s){!s.mainOnly&&s.read>s.readAcked&&(s.unsentRead=s.read),s.mainOnly=
!0}function vs(s,e,t){s.threads&&={...s.threads,latest:s.threads.latest.map(i=>i.root===e&&t>(i.read??0)?{...i,read:t}:i)}}function Kt(s,e){return qe(e)&&!e.revision?.redacted&&!e.source?.gone&&U(e.sender)!==s.config.user}var zt={unread:0,unreadMentions:void 0,
nextMention:void 0},lo={unread:0,unreadMentions:0,latest:[],partial:!1};function bt(s,e){s.mainLine?s.mainLine=$(e):Object.
assign(s,e)}function Kr(s,e,t,i){u(i)<=e.read||!Kt(s,i)||ct(e,i)||(t.unread++,ze(i,s.config.user)&&(t.unreadMentions=(t.
unreadMentions??0)+1,t.nextMention??=u(i)))}function fd(s,e,{revises:t,attributes:i}){return u(t)>e.read&&(!!e.unreadMentions||
ze({attributes:i},s.config.user))}function co(s,e,t){let i=u(t);if(!(i<=e.counted||s.isFeed(e.id))){if(i!==e.counted+1||
t.revises?.redacted||fd(s,e,t)){e.uncounted=!0;return}e.mainLine&&={...e.mainLine},Kr(s,e,e.mainLine??e,t),e.counted=i}}
function uo(s,e,t){if(ct(e,t))return pd(s,e,t);if(u(t)>e.counted)return;let[i,r]=[e.mainLine??e,{...zt}];Kr(s,e,r,t);let n=Math.
max(0,i.unread-r.unread),o=Math.max(0,(i.unreadMentions??0)-(r.unreadMentions??0))||void 0;bt(e,{unread:n,unreadMentions:o,
nextMention:o&&i.nextMention})}function pd(s,e,t){let i=e.threads,r=i.latest.find(({root:a})=>a===S(t));if(!r?.unread||u(
t)<r.firstUnread||u(t)>r.last||!Kt(s,t))return;let n=Math.min(r.unreadMentions,Number(ze(t,s.config.user))),o=a=>({...a,
unread:Math.max(0,a.unread-1),unreadMentions:Math.max(0,a.unreadMentions-n)});e.threads={...o(i),latest:i.latest.map(a=>a===
r?o(r):a)},i.nextMention===u(t)&&(e.threads.nextMention=0)}async function Mi(s,e,t){let i=Math.max(e.read+1,q(e)),r=e.selections&&
e.newest&&t===e.complete?Math.min(t,u(e.newest)):t;for(let a=i;a<=r;){let d=w(e.intervals,a)??hs(e,a);if(!d)return[];a=d.
last+1}let n={...zt},o=!1;for(let a of await s.read(e,g(i,r))){let d=n.unread;Kr(s,e,n,a),o||=!!s.account.terms&&n.unread>
d&&S(a)>0}return[n,o]}async function mo(s,e){if(!e.uncounted||s.isFeed(e.id))return;let t=Math.max(e.complete,e.counted),
[i,r]=await Mi(s,e,t);i?(e.threads?.unreadMentions&&i.nextMention!==e.mainLine?.nextMention&&(e.threads={...e.threads,nextMention:0},
e.stale=!0),bt(e,i),e.stale||=!!r,e.counted=t):e.stale=!0,e.uncounted=!1}var Jt=(s,e)=>!!s.config.maxBehind&&(s.isConversation(e.id)||e.id===s.inbox);function Oi(s,e,t){return Jt(s,e)&&!H(e)&&t-
e.complete>s.config.maxBehind}function ho(s,e){return e.priority===I.Background||e.subscribed||e.probed||s.isFeed(e.id)?
!1:e.complete===0||!!e.joinedMillis||Jt(s,e)}var gd=100;function fo(s,e){let t=m(e.last_seq_id);return O(e.last_server_time)<s.joinedMillis?t:Math.max(0,t-gd)}function ys(s){
let e=String(s??"").replace("PARTICIPANT_ROLE_","").toLowerCase();return e&&e!=="unspecified"?e:void 0}var Pi=(s="")=>/^\d{1,15}$/.
test(s)?m(s):0;function po(s,{missed_seq_id:e,recalls:t}={}){Re(s,Pi(e)),t==="none"&&Re(s,s.complete+1)}function zr(s,e=""){
let t={...s.attributes,[pi]:e};s.attributes=$(t,i=>i===pi&&!se({attributes:t}))}var go=100,bo=(s,e=[])=>e.map(t=>({timeline:s,root:m(t.root_seq_id),unread:m(t.unread),unreadMentions:m(t.unread_mentions),
nextMention:m(t.next_mention_seq_id),firstUnread:m(t.first_unread_seq_id),last:m(t.last_seq_id),activityMillis:O(t.active_at)})),
ks=(s,e)=>s.reduce((t,i)=>t+i[e],0);function vo(s,e){if(!e){s.threads=s.mainLine=void 0;return}bs(s);let t=bo(s.id,e.latest),
i=m(e.count)>t.length,r=t.at(-1)?.last??0;for(let n of i&&s.threads?.latest||[])!n.read&&n.last<r&&n.firstUnread>m(e.read_seq_id)&&
t.length<go&&!t.some(({root:a})=>a===n.root)&&t.push(n);s.uncounted||=!s.mainLine,s.mainLine??={unread:0},s.threads={read:m(
e.read_seq_id),unread:m(e.unread),unreadMentions:m(e.unread_mentions),nextMention:0,latest:t,partial:i}}function Jr(s,e,t){
xi(s,i=>i.root!==e),s.unsentFollows=[...s.unsentFollows??[],{root:e,following:t}]}var ws=class{constructor(e,t,i,r){this.
ledger=e;this.index=t;this.link=i;this.outbox=r}ledger;index;link;outbox;async settleThreads(e){let{threads:t}=e,{mainLine:i}=e;
if(e.collapsedThreads=!!t||void 0,!t||!i||e.left){e.unreadReplies=e.unreadThreads=void 0;return}let r=Math.max(Bt(e),q(e)-
1),n=[];for(let{read:l=0,...c}of t.latest){if(c.nextMention&&c.nextMention===i.nextMention){let[b]=await Mi(this.ledger,
e,e.counted);e.mainLine=i={...i,nextMention:b?.nextMention||c.nextMention}}let h=await this.#e(e,c,Math.max(r,l,Nt(e,ae(
c.root))));h?.unread&&pt(e,c.root)!==!1&&n.push(h)}let o=l=>{let c=r<(t.latest.at(-1)?.last??0)?t[l]-ks(t.latest,l):0;return Math.
max(0,ks(n,l)+c)},[a,d]=[o("unread"),o("unreadMentions")];if(e.unreadReplies=a||void 0,e.unread=i.unread+a,e.unreadMentions=
(i.unreadMentions??0)+d||void 0,e.nextMention=i.nextMention,d>0){let l=Math.min(...n.filter(h=>h.unreadMentions).map(h=>h.
nextMention),e.announced),c=d===t.unreadMentions&&t.nextMention;e.nextMention=c||Math.min(l,i.nextMention??l)}JSON.stringify(
n)!==JSON.stringify(e.unreadThreads)&&(e.unreadThreads=n)}async#e(e,t,i){if(i>=t.last)return;let r=g(Math.max(i+1,t.firstUnread),
t.last);if(i<t.firstUnread&&Je(e.blanks??[],r).length===0)return t;let n={tag:ae(t.root)},o=await this.index.readBack(e,
n,r,1/0,1/0);if(o.next>=r.first)return t;let a=o.messages.filter(l=>Kt(this.ledger,l)),d=a.filter(l=>ze(l,this.ledger.config.
user));return{...t,unread:a.length,firstUnread:u(a[0]),unreadMentions:d.length,nextMention:u(d[0])}}listThreads(e){let{turn:t}=e,
i={user:this.ledger.config.user,timeline:e.id,page_size:go};this.link.ask("count",{list_threads:i},({list_threads:r,problem:n})=>{
if(!r&&j(n))return this.link.pause(n);if(e.turn!==t||!e.threads)return;let o={...e.threads,partial:!1};r&&(o.latest=bo(e.
id,r.threads)),r&&!r.next_page_token&&(o.unread=ks(o.latest,"unread"),o.unreadMentions=ks(o.latest,"unreadMentions"),e.stale||=
o.unread!==e.threads.unread||o.unreadMentions!==e.threads.unreadMentions),this.ledger.change(e.id).threads=o})}maySendFollows(e){
return!e.unsettable&&!this.outbox.operations.some(t=>t.timeline===e.id&&(Se(t)||t.state==="sending")&&pt(e,S(t))===!1)}sendFollows(e){
let t=e.unsentFollows.slice(0,li),i=r=>t.filter(n=>n.following===r).map(n=>String(n.root));this.link.updateDialog(e,{follow_threads:i(
!0),leave_threads:i(!1)},async r=>{if(r==="PERMISSION_DENIED"){e.unsettable=!0;return}for(let{root:n,following:o}of r?[]:
t)o||vs(e,n,e.announced),await this.index.changeSummary(e,n,a=>a.following=o);xi(e,n=>!t.some(({root:o,following:a})=>o===
n.root&&a===n.following)),et(e)})}};var Si=400,yo=64,_i={with_previews:!0,max_bytes:262144},ko=(s,e)=>JSON.stringify(s)===JSON.stringify(e),bd=s=>s.left&&s.
doubt===x.Restored&&!s.leftAt,xs=class{constructor(e,t,i,r,n,o,a){this.ledger=e;this.link=t;this.outbox=i;this.restore=r;
this.resets=n;this.stream=o;this.marks=a}ledger;link;outbox;restore;resets;stream;marks;pageToken="";unlisted=new Map;#e=yo;reset(){
this.pageToken="",this.unlisted=new Map,this.#e=yo}async#t(e,t,i=0){let r=m(t.last_seq_id);if(!e.left&&(e.probed=!0,r<i&&
X(e),this.ledger.account.missed&&gs(e)&&!this.ledger.isFeed(e.id)&&Re(e,r),e.joinedMillis&&this.link.hasWholeInbox()&&await this.
stream.placeJoined(e,fo(e,t)),!H(e))){if(this.ledger.isFeed(e.id)){await this.stream.raiseFloor(e,m(t.first_seq_id)),(Oi(
this.ledger,e,r)||this.link.dialogs&&this.link.live)&&(e.announced=Math.max(e.announced,r));return}e.announced=Math.max(
e.announced,r),(e.activityMillis===0||Oi(this.ledger,e,r))&&(e.activityMillis=O(t.last_server_time)),await this.#r(e,t),
e.left||await this.#i(e,t)}}async#i(e,t){let i=m(t.last_seq_id),r=m(t.read_seq_id),n=Math.max(m(t.first_seq_id),m(t.floor_seq_id));
!e.overtaken&&e.readAcked>=e.read&&r<e.read&&(e.read=e.readAcked=r),!e.overtaken&&e.role&&!e.cleared&&n>0&&(e.floor=Math.
min(e.floor,n));let o=r<e.read||!!e.rewound||!!e.cleared;if(e.stale=e.overtaken||i<e.complete||o&&!e.unackable,e.stale||=
e.unseen&&this.link.dialogs&&this.hasPreviews(),await this.marks.takeMarks(e,r,n),e.stale)return;let a=Math.max(0,m(t.unread)-
(e.threads?.unread??0)),d=Math.max(0,m(t.unread_mentions)-(e.threads?.unreadMentions??0))||void 0,l=m(t.next_mention_seq_id),
[c,h]=await Mi(this.ledger,e,i);e.threads&&={...e.threads,nextMention:l};let b=c&&!(h&&c.unread>=a);b&&(e.threads||q(e)>
e.floor||e.blanks?.length)?bt(e,c):(bt(e,{unread:a,unreadMentions:d,nextMention:d&&l}),b&&c.unread!==a&&!e.unackable&&X(
e)),e.counted=i,e.uncounted=!1}beginList(){this.link.listed=!0,this.pageToken="",this.unlisted=wo([...this.ledger.timelines.
values()])}async takeListed(e){let t=e.timeline??"",i=this.unlisted.get(t);this.unlisted.delete(t);let r=this.ledger.change(
t);if(!(!r&&i!==void 0)){if(r??=await this.ledger.create(t,m(e.last_seq_id)),r.left){if(r.overtaken)return;r.returned||=
!r.leftAt,this.resets.readmit(r),r.overtaken=!1}r.listed=!0,vo(r,e.threads),et(r),await this.#t(r,e,i)}}takeUnlisted(e,t){
if((bd(e)||this.ledger.account.missed&&(e.left||e.role||this.ledger.isConversation(e.id)))&&Re(e,e.complete+1),e.left||this.
ledger.isFeed(e.id)){e.listed=!1;return}if(e.stale=!0,e.role&&e.overtaken){this.link.dialogs&&this.link.relist();return}
e.listed=!1;let i=this.ledger.account.missed||e.doubt===x.Restored,r=n=>n.timeline===e.id&&n.state==="sent";i||=t&&e.refused&&
this.outbox.operations.some(r),(e.role&&(t||i)||i&&this.ledger.isConversation(e.id)&&e.announced>0)&&(e.unaccounted=!0,e.
unseen=!0,e.refused=!1)}async endList(){this.link.listed&&(await this.restore.leaveAgain(),this.link.setMissed(!1))}cursorsFailed(e,t){
if(!e.with_previews||t?.title!=="INVALID_ARGUMENT")return this.link.pause(t);this.#e=Math.floor(((e.timelines?.length??0)+
2)/4)}askCursors(e){let t=e.slice(0,Si),i=this.link.greeted&&this.hasPreviews(),r=i&&t[0].unseen;i&&(t=t.filter(d=>d.unseen===
r)),r&&(t=t.slice(0,this.#e));let n=wo(t),o=$t(t),a={reader:this.ledger.config.user,timelines:[...n.keys()],...r&&_i};this.
link.ask("count",{list_cursors:a},async({list_cursors:d,problem:l})=>{if(!d)return this.cursorsFailed(a,l);this.resets.takeHistory(
d.history),this.learnVersion(d),this.link.greeted=!0;for(let c of d.cursors??[])o(c.timeline)&&await this.#t(this.ledger.
change(c.timeline),c,n.get(c.timeline));for(let{timeline:c}of d.failed??[])o(c)&&await this.#s(this.ledger.change(c),n.get(
c))})}async#s(e,t){e.probed=!0,await this.stream.placeJoined(e,0),t>0||e.unaccounted?X(e):e.stale=!1}async#r(e,t){if(!t.
preview)return;let i=t.preview.newest??void 0,r=Object.keys(t.preview.attributes??{}).length>0?t.preview.attributes:void 0;
ko(e.attributes,r)||(e.attributes=r),(this.ledger.account.terms||e.timerSeconds!==void 0)&&(e.timerSeconds=ns(e)),e.unseen=
e.overtaken||m(t.last_seq_id)<e.complete,!e.unseen&&(e.previewed=m(t.last_seq_id),e.dialog?.exists&&i&&!this.ledger.account.
terms&&(e.activityMillis=0),e.activityMillis=Math.max(e.activityMillis,O(i?.server_time)),ko(e.newest,i)||(e.newest=i),await this.
stream.takeRole(e,t))}hasPreviews(){return this.link.modern&&this.#e>0}learnVersion(e){this.link.modern||m(e.cursors?.[0]?.
first_seq_id)===0||(this.link.modern=!0,this.link.listed=!1)}};function wo(s){for(let e of s)e.overtaken=!1;return new Map(
s.map(e=>[e.id,e.announced]))}var vd=200,yd=32768,xo=64,kd=24*36e5,Ts=class{constructor(e,t,i,r,n){this.ledger=e;this.link=t;this.resets=i;this.cursors=
r;this.fallback=n}ledger;link;resets;cursors;fallback;#e={};get synced(){return!!this.#e.synced}beginListing(){let{dialogs:e}=this.
link;this.cursors.reset();let t=!!this.ledger.account.forgotten?.length;for(let o of this.ledger.timelines.values())t||=
o.listed&&!o.dialog?.exists,o.unseen||=o.stale&&e;(t||!e)&&this.link.relist();let{token:i,inboxMillis:r=0}=this.ledger.account,
n=!!i&&Math.abs(this.ledger.now-r)<kd;this.#e={resumes:n,inboxFrom:this.ledger.timelines.get(this.ledger.inbox).complete}}greet(){
if(this.#e.resumes&&this.ledger.account.token)return this.#i(yd);this.link.greeted=this.#e.resumes=!1,this.#e.inboxAsked=
!0,this.cursors.askCursors([this.ledger.timelines.get(this.ledger.inbox)])}#t(e){return e>Math.min(xo,this.ledger.config.
maxBehind||xo)}mayBeFlooded(){let{inboxFrom:e=0}=this.#e,t=this.ledger.timelines.get(this.ledger.inbox);return!this.link.
dialogs||this.link.live||t.probed?!1:Jt(this.ledger,t)&&this.#t(t.complete-e)}list(){let{dialogs:e,changed:t}=this.link,
{inboxAsked:i,syncAt:r=0}=this.#e,n=this.link.listed&&!this.cursors.pageToken;if(!e)return this.#d();n&&!t||!this.link.hasWholeInbox()||
(!this.ledger.account.token&&!i?this.greet():n&&this.ledger.now<r?this.ledger.wakeAt(r):this.#i(_i.max_bytes))}#i(e){let t=!this.
link.listed||!this.cursors.pageToken;t&&(this.cursors.beginList(),this.link.changed=!1,this.#e.syncAt=this.ledger.now+vd);
let i={user:this.ledger.config.user,sync_token:this.cursors.pageToken||this.ledger.account.token,with_previews:!0,max_bytes:e};
this.link.ask("count",{sync_dialogs:i},({sync_dialogs:r,problem:n})=>{if(this.link.dialogs)return r?this.#s(r,t):Pe(n)||
!j(n)?this.fallBack():(this.link.listed&&=!t,this.link.pause(n))})}async#s(e,t){if(this.link.modern=!0,this.#e.resumes=!1,
this.resets.takeHistory(e.history),this.link.learnTerms(e.blocks_version!==void 0,!!this.cursors.pageToken),this.link.blocksVersion=
m(e.blocks_version),e.from_start&&this.ledger.account.token&&(this.ledger.setToken(),this.ledger.endRefusals()),!!this.link.
listed){if(e.from_start&&!t)return this.link.relist();if(!this.#e.inboxAsked&&this.#r(e)){this.link.greeted=this.link.listed=
!1;return}this.link.greeted=!0,await this.#n(e)}}#r(e){let t=0;for(let r of e.dialogs??[]){let n=this.ledger.timelines.get(
r.timeline??"");if(!n||n.left||n.role!==ys(r.role))return!0;t+=Math.max(0,m(r.last_seq_id)-n.complete)}let i=r=>this.ledger.
timelines.has(r)&&!this.ledger.timelines.get(r).left;return e.from_start||e.has_more||e.removed?.some(i)||!this.link.live&&
this.#t(t)}async#n(e){e.from_start&&(this.ledger.account.forgotten=void 0,this.ledger.storeAccount());for(let t of e.removed??
[]){this.link.setForgotten(t,!1);let i=this.ledger.change(t);i&&(i.dialog=void 0,this.cursors.takeUnlisted(i,!0))}for(let t of e.
dialogs??[])await this.#o(t);e.has_more?this.cursors.pageToken=e.sync_token??"":this.link.listed&&await this.#a(e.sync_token)}async#o(e){
await this.cursors.takeListed({...e,last_server_time:e.active_at,preview:{...e.preview,role:e.role}});let t=this.ledger.
change(e.timeline);this.link.setForgotten(e.timeline??"",!t),t&&(t.dialog=$({exists:!0,muted:e.muted,mutedUntilMillis:O(
e.muted_until),pinned:e.pinned,markedUnread:e.marked_unread,attributes:e.attributes,hiddenBefore:m(e.hidden_before_seq_id),
timed:!!e.muted_until||void 0,direct:e.direct||void 0,notificationLevel:e.notification_level&&gi.find(i=>vi[i]===e.notification_level)}),
!t.hiding&&t.doubt!==x.Restored&&(t.hiddenAt=t.dialog.hiddenBefore||void 0,m(e.last_seq_id)>=t.complete&&(t.revived=void 0)),
e.hidden&&(t.hiddenTo=m(e.last_seq_id)),!e.hidden&&this.link.hasTerms()&&t.dialog.hiddenBefore>(t.revived??0)&&(t.revived=
t.dialog.hiddenBefore),(m(e.last_seq_id)>=t.complete||t.doubt===x.Restored)&&(t.activityMillis=O(e.active_at)),H(t)?t.stale=
t.unseen=!0:this.link.v2&&!t.left&&t.complete===m(e.last_seq_id)&&(t.digest||=wd(e)))}async#a(e){let{synced:t,inboxAsked:i}=this.#e;
for(let r of[...this.cursors.unlisted.keys()].sort(te)){let n=this.ledger.timelines.get(r);if(!n)continue;let o=r===this.
ledger.settings&&n.priority>I.Background;if(this.ledger.isSynced(n)&&n.left&&!n.overtaken?this.resets.readmit(this.ledger.
change(r)):this.ledger.isSynced(n)||o&&!n.stale&&!i?n.probed=!0:(!this.ledger.account.token||!t)&&(this.ledger.change(r).
dialog=void 0,this.cursors.takeUnlisted(n,!t)),!this.link.listed)return}i&&(this.ledger.account.inboxMillis=this.ledger.
now,this.ledger.storeAccount()),this.cursors.pageToken="",this.#e.synced=!0,this.#e.inboxAsked=!1,await this.cursors.endList(),
this.ledger.setToken(e)}takeDialogsChanged({access:e}){this.link.resync(),this.#e.retryAt&&=this.ledger.now,e&&(this.link.
grants++,this.ledger.endRefusals())}fallBack(){this.link.learnTerms(!1),this.link.relist(),this.cursors.pageToken="",this.
link.dialogs=this.link.changed=!1,this.#e={retryAt:this.ledger.now+6e4}}#d(){let{retryAt:e}=this.#e;if(!this.link.listed||
this.cursors.pageToken)return this.fallback.listCursors();if(e){if(this.ledger.now<e)return this.ledger.wakeAt(e);this.#e.
retryAt=this.ledger.now+6e4,this.link.ask("count",{sync_dialogs:{user:this.ledger.config.user,max_bytes:1}},t=>{t.sync_dialogs&&
(this.link.relist(),this.link.dialogs=!0,this.link.changed=!1,this.#e={})})}}mayList(){let e=this.ledger.timelines.get(this.
ledger.inbox);return this.ledger.account.restored?this.link.hasWholeInbox()&&(e.doubt===x.NoDoubt||e.refused):!0}};function wd({
digest:s,preview:e,last_seq_id:t}){return s||u(e?.newest)===m(t)&&e?.newest?.digest||""}var Ms=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.resets=i;this.stream=r;this.marks=n;this.cursors=o}ledger;link;resets;stream;marks;cursors;listCursors(){
this.cursors.pageToken||this.cursors.beginList();let e=this.cursors.hasPreviews()&&_i,t={reader:this.ledger.config.user,
page_size:Si,page_token:this.cursors.pageToken,...e};this.cursors.pageToken="",this.link.ask("count",{list_cursors:t},async({
list_cursors:i,problem:r})=>{if(!i)return this.link.listed=!1,this.cursors.cursorsFailed(t,r);this.resets.takeHistory(i.
history),this.cursors.learnVersion(i);for(let n of i.cursors??[])await this.cursors.takeListed(n);this.cursors.pageToken=
i.next_page_token??"",this.cursors.pageToken||await this.#e()})}async#e(){for(let t of this.cursors.unlisted.keys()){let i=this.
ledger.change(t);i&&this.cursors.takeUnlisted(i,!0)}let e=this.ledger.timelines.get(this.ledger.settings);e?.priority&&this.
stream.takeMutes(await this.ledger.read(e,g(1))),await this.cursors.endList()}askHidden(e){let t={reader:this.ledger.hiddenReader(),
timelines:e.map(i=>i.id)};this.link.ask("count",{list_cursors:t},({list_cursors:i,problem:r})=>{if(!i&&j(r))return this.
link.pause(r);for(let n of e)n.hiddenAsked=!0;for(let n of i?.cursors??[])this.marks.takeHidden(n)})}};function To(s,e){
if(!e&&s.announced>=s.floor)return!1;let t=!s.newest&&s.unread===0&&(s.floor>1||s.complete===0);return s.listed&&!s.hiddenAsked&&
(s.hiddenAt??0)<s.floor&&t}var Yt=class{#e;constructor(e){this.#e=Array.from(e,t=>t.charCodeAt(0))}raw(e){for(let t of e)this.#e.push(t);return this}fixed(e,t){
let i=atob(e??"");for(let r=0;r<t;r++)this.#e.push(i.charCodeAt(r)||0);return this}u32(e){return this.#e.push(e>>>24,e>>>
16,e>>>8,e),this}u64(e=0n){let t=BigInt(e);return this.u32(Number(BigInt.asUintN(32,t>>32n))).u32(Number(BigInt.asUintN(
32,t)))}text(e=""){let t=ee(e);return this.u32(t.length).raw(t)}async hash(e){return Oe((await St(new Uint8Array(this.#e))).
subarray(0,e))}},Xt=s=>new Yt(`tidemark timeline 1
`).raw(ee(s)).hash(16),Zt=s=>new Yt("").raw(ee(s)).hash(18);async function Ne(s){if(s.revision)return s.revision.original_content_hash??
"";if(s.withheld)return s.withheld.content_hash??"";let e=Object.entries(s.attributes??{}).sort(([i],[r])=>te(i,r)),t=new Yt(
`tidemark content 1
`).text(s.sender).text(s.type).u32(e.length);for(let[i,r]of e)t.text(i).text(r);return s.client_time?t.raw([1]).u64(_t(s.
client_time)):t.raw([0]),t.raw(await St(qr(s.payload))).hash(32)}async function xd(s,e){let{source:t,revises:i}=e;if(!t&&
i?.compacted)return e.digest??"";let r=new Yt(`tidemark ${t?"reference":i?"revision":"message"} 1
`);return r.fixed(s,16).u64(e.seq_id).u64(e.server_time?_t(e.server_time):1n<<63n).text(e.message_id),t?r.text(t.timeline).
u64(t.seq_id).fixed(t.digest,16):i?r.text(e.sender).u64(i.seq_id).u64(i.revision).fixed(i.content_hash,32):r.fixed(await Ne(
e),32).raw([0]),r.hash(16)}async function Ai(s,e){let t=await xd(s,e).catch(()=>"");return!!t&&t===e.digest}var it=s=>O(s.expires_at),ei=(s,e)=>s&&e?Math.min(s,e):s||e||void 0,ue=s=>!!s?.revision?.expired;async function Os(s){let{
revision:e="0",seq_id:t="0"}=s.revision??{};return{...fe(s,{}),revision:{revision:e,seq_id:t,redacted:!0,expired:!0,original_content_hash:await Ne(
s)}}}var ti=s=>ue(s)&&!s.revision.time,Ri=(s,{expires_at:e,thread_seq_id:t})=>({...s,...e&&{expires_at:e},...m(t)>0&&{thread_seq_id:t}});var Td=500,Md=6e4,Ps=class{constructor(e,t,i){this.ledger=e;this.outbox=t;this.timers=i}ledger;outbox;timers;#e=0;isDue(e){
return this.ledger.clusterMillis(e)>=this.#e}setClockOffset(e){if(!(Math.abs(e-(this.ledger.account.offsetMillis??0))<=Td)){
this.ledger.account.offsetMillis=e,this.ledger.storeAccount(),this.#e=0;for(let t of this.ledger.timelines.values())t.expiryDue=
0}}#t(e,t){let i=Ue(e,O(t.server_time));return this.ledger.hasPassed(i)||(e.expiryDue=Math.min(e.expiryDue,i)),this.ledger.
hasPassed(i)}async reviewLifetimes(){let e=this.ledger.clusterMillis(),t=new Set(this.ledger.touched),i=r=>this.#e=Math.
min(this.#e,r);if(e>=this.#e){this.#e=1/0;for(let r of this.ledger.timelines.values())e>=r.expiryDue?t.add(r):i(r.expiryDue)}
for(let r of[...t].sort((n,o)=>te(n.id,o.id)))this.ledger.timelines.has(r.id)&&(await this.#s(r),await this.timers.reviewTimers(
r),i(r.expiryDue));for(let r of this.outbox.operations){let n=this.#i(r);!n||r.state==="sending"||(this.ledger.hasPassed(
n)?this.outbox.remove(r):i(n))}this.#e<1/0&&this.ledger.wakeAt(this.ledger.now+Math.min(this.#e-e,Md))}#i(e){let t=this.
ledger.timelines.get(e.timeline);return e.kind!=="edit"||!se(t)?e.expiresMillis:e.target<=(t.expired??0)?ei(e.expiresMillis,
Ue(t,t.expiredMillis)):e.expiresMillis??Ue(t,this.ledger.clusterMillis(e.sinceMillis))}async#s(e){if(e.expiryDue=1/0,this.#r(
e),e.expired&&!e.withheld.until&&!this.ledger.hasPassed(Ue(e,e.expiredMillis))&&(this.ledger.change(e.id),e.expired=e.expiredMillis=
void 0,e.stale=e.unseen=!0,Ut(e)),!se(e))return;await this.#o(e);let t;for await(let i of this.ledger.walk(e,1)){if(!this.#t(
e,i))break;t=i}e.newest&&this.#t(e,e.newest)&&(u(e.newest)>u(t)&&(t=e.newest),e.newest=void 0,bt(e,zt)),t&&this.#n(e,u(t),
O(t.server_time))}#r(e){let t=e.withheld;t.last>0&&(u(e.newest)<=t.last&&(e.newest=void 0),this.#n(e,t.last,t.millis),t.
last=0),this.ledger.hasPassed(t.until)&&(t.until=void 0,this.ledger.change(e.id)),e.expiryDue=Math.min(e.expiryDue,t.until??
1/0)}#n(e,t,i){let r=g(1,t);this.ledger.drop(this.ledger.change(e.id),r),e.wanted=P(e.wanted,r),!(r.last<q(e))&&(this.ledger.
emit({kind:"expired",timeline:e.id,from:q(e),to:r.last}),e.expired=r.last,e.expiredMillis=i,e.uncounted=!0)}async#o(e){let t=this.
ledger.timelines.get(this.ledger.inbox);if(!(!t||this.ledger.isConversation(e.id)))for await(let i of this.ledger.walk(t,
e.copiesFrom)){if(e.copiesFrom=u(i),i.source?.timeline!==e.id||i.source.gone)continue;if(!this.#t(e,i))return;let r={...fe(
i,{}),source:{...i.source,gone:!0}};await this.ledger.put(this.ledger.change(t.id),r)}}};var Oo=pe(""),Po=Object.keys(Oo),Mo=[...Po,...to],Qr=256,_s=(s=[],e)=>s.filter(t=>t!==e),Yr=(s,e)=>[..._s(s,e),e].slice(
-Qr),As=256,Xr=128,Od=1e4,Ss=class{constructor(e,t,i){this.config=e;this.store=t;this.account=i;this.settings="settings/"+
e.user,this.inbox="inbox/"+e.user,this.deviceInbox=`${this.inbox}/${e.device}`}config;store;account;stats={pulls:0,differences:0,
strangers:0};timelines=new Map;pending=new Set;setBack=0;settings;inbox;deviceInbox;now=0;out;batch;touched=new Set;#e=new Map;async load(){
let e=new Map((await ye(this.store,"p","q")).map(t=>[t.timeline,t]));for(let t of await ye(this.store,"t","u")){if(Po.some(
i=>typeof t[i]!=typeof Oo[i]))throw Ye("a timeline lacks a field");e.has(t.id)&&(t.newest=e.get(t.id)),this.timelines.set(
t.id,Gt(t,t))}}isFeed(e){return e===this.inbox||!this.config.withoutPushes&&(e===Wt||e===this.deviceInbox)}isConversation(e){
return e.startsWith(this.config.conversations||"conv/")}mayHaveDialog(e){return os(e)&&!this.isFeed(e)}isSynced(e){return!!this.
account.token&&!!e.dialog?.exists}get reader(){return this.account.reader}hiddenReader(){return this.config.user+"#tidem\
ark.hidden"}acknowledges(e){return e!==Wt||!!this.config.withoutPushes}change(e=""){let t=this.timelines.get(e);return t&&
this.touched.add(t),t}async create(e,t){let i=Gt(pe(e,t));return i.stale=e!==this.inbox,i.unseen=!0,t===0&&(i.digest=await Xt(
e)),this.timelines.set(e,i),this.touched.add(i),i}begin(e){this.now=e,this.out={frames:[],events:[],changed:[]},this.batch=
{deletes:[],puts:new Map}}save(e){if(Mo.every(i=>e[i]===e.saved?.[i]))return;let t=Mo.filter(i=>e[i]!==void 0);e.saved=Object.
fromEntries(t.map(i=>[i,e[i]])),this.batch.puts.set(Zi(e.id),JSON.stringify({...e.saved,newest:void 0}))}async commit(){
for(let[e,t]of this.#e)for(let[i,r]of t)this.batch.puts.set(Et(e,i),JSON.stringify(r));return this.touched.clear(),this.#e.
clear(),this.batch.puts.size+this.batch.deletes.length>0&&await this.store.commit(this.batch),this.out}storeAccount(){this.
batch.puts.set(mi,JSON.stringify(this.account))}deleteKey(e){this.batch.puts.delete(e),this.batch.deletes.push([e,e])}emit(e){
this.out.events.push(e)}wakeAt(e){this.out.wake=Math.min(e,this.out.wake??e)}isDue(e){return this.now<e&&this.wakeAt(e),
this.now>=e}async read(e,t){let i=this.#e.get(e.id),r=[],n;for(let o of Je(e.intervals,t))for(let a=o.first;a<=o.last;a++){
let d=i?.get(a)??(n??=await this.#t(e.id,a,t.last)).get(a);if(!d)throw Ye(`message ${a} of ${e.id} is missing`);r.push(d)}
return r}async#t(e,t,i){let r=await ye(this.store,Et(e,t),Et(e,i));return new Map(r.map(n=>[u(n),n]))}async get(e,t){return w(
e.intervals,t)&&(await this.read(e,g(t,t)))[0]}async shown(e,t){return await this.get(e,t)??(u(e.newest)===t?e.newest:void 0)}async put(e,t){
if(this.#n(e,t))return;t=await this.lapsed(t),this.noteTimer(e,t);let i=u(t);this.#e.has(e.id)||this.#e.set(e.id,new Map);
let r=this.#i(t)?fe(t,{}):t;this.#e.get(e.id).set(i,r),this.#r(e,r),r===t&&this.#s(t),e.intervals=A(e.intervals,g(i,i))}#i(e){
return Dt(e)||this.refersToConversation(e)}isTimed(e){return!!e?.expires_at&&!ue(e)&&!this.#i(e)}hasRunOut(e){return this.
isTimed(e)&&(!!e.withheld||this.hasPassed(it(e)))}async lapsed(e){return this.hasRunOut(e)?Os(e):e}noteTimer(e,t){let[i,
r]=[u(t),it(t)],{blanks:n=[],timers:o=[]}=e;if(r&&i<e.complete&&!w(e.intervals,i)&&!t.revises&&!this.isFeed(e.id)&&(e.unsummed=
A(e.unsummed??[],L(i))),ti(t)){e.blanks=A(n,L(i)),e.blankMillis=Math.max(e.blankMillis??0,r);return}w(n,i)&&(e.blanks=P(
n,L(i)));let a=i-(i-1)%Xr;!this.isTimed(t)||o.some(d=>d.first===a&&d.dueMillis<=r)||(e.timers=[...o.filter(d=>d.first!==
a),{first:a,dueMillis:r}])}clusterMillis(e=this.now){return e-this.setBack+(this.account.offsetMillis??0)}#s(e){let t=this.
timelines.get(e.source?.timeline??"");!t||e.source?.gone||(t.copiesFrom=Math.min(t.copiesFrom,u(e)),se(t)&&this.change(t.
id))}mayPreview(e,t){return qe(t)&&!ue(t)&&!ct(e,t)&&!this.isFeed(e.id)}#r(e,t){let[i,r]=[u(t),u(e.newest)];e.hiddenAt&&
i>=Math.max(r,e.hiddenAt)&&i>(e.hiddenTo??0)&&qe(t)&&(!S(t)||this.account.terms&&!e.threads)&&(e.revived=e.hiddenAt),!(i<
r||i>r&&!this.mayPreview(e,t))&&(i===r&&m(t.revision?.revision)<m(e.newest?.revision?.revision)||(r>0||i===e.complete)&&
(e.newest=t))}refersToConversation(e){return!!e.source&&this.isConversation(e.source.timeline??"")}dropSummaries(e,t){let[
i,r]=[Qe(e.id,t.first),Qe(e.id,t.last)];for(let n of this.batch.puts.keys())i<=n&&n<=r&&this.batch.puts.delete(n);this.batch.
deletes.push([i,r]),e.views.fresh.summaries=P(e.views.fresh.summaries,t)}drop(e,t){if(Je(e.intervals,t).length===0)return;
e.intervals=P(e.intervals,t),e.blanks&&=P(e.blanks,t),e.unsummed&&=P(e.unsummed,t),e.views.void=P(e.views.void,t),this.dropSummaries(
e,t),this.batch.deletes.push([Et(e.id,t.first),Et(e.id,t.last)]);let i=this.#e.get(e.id);i?.forEach((r,n)=>w(e.intervals,
n)||i.delete(n))}isWithheld(e){return!!e.withheld&&!e.expires_at&&!this.refersToConversation(e)}#n(e,t){if(!t.withheld||
this.refersToConversation(t))return!1;let i=e.withheld;if(e.wanted=P(e.wanted,g(u(t),u(t))),i.until=this.clusterMillis()+
Od,!this.isWithheld(t))return!1;if(t.source)return!0;let r=u(t.revises??t);return r>i.last&&Object.assign(i,{last:r,millis:O(
t.server_time)}),!t.revises}async*walk(e,t){let i=1;for(let r of e.intervals)for(let n=Math.max(t,r.first);n<=r.last;n+=
i,i=Math.min(2*i,As))yield*await this.read(e,g(n,Math.min(r.last,n+i-1)))}storePreview(e){u(e.newest)<e.floor&&(e.newest=
void 0),e.newest!==e.saved?.newest&&(e.newest?this.batch.puts.set(hi(e.id),JSON.stringify(e.newest)):this.deleteKey(hi(e.
id)))}async fitsBetween(e,t,i){let r=await this.get(e,u(t)-1),n=await this.get(e,u(t)+1);return r&&(i=r.digest),(!i||await Ai(
i,t))&&(!n||Ai(t.digest??"",n))}damaged(e,t){this.stats.differences++,this.emit({kind:"damaged",timeline:e.id,to:t}),X(e)}known(e){
let t=this.change(e);return!t&&e!==Wt&&this.stats.strangers++,t}isParticipation(e){return e.type==="tidemark.participati\
on"&&e.timeline===this.inbox&&!e.source&&!e.sender}isMessage(e){return!e.revises&&!this.isParticipation(e)}hasPassed(e=1/0){
return e<=this.clusterMillis()}mutedBy({kind:e="append",timeline:t,type:i}){if(!(e!=="append"||t!==this.settings||!i?.startsWith(
"mute/")))return this.timelines.get(i.slice(5))}setToken(e){this.account.token!==e&&(this.account.token=e,this.storeAccount())}setQuit(e,t){
!t&&!this.account.quit?.includes(e)||(this.account.quit=(t?Yr:_s)(this.account.quit,e),this.storeAccount())}endRefusals(){
let e=Object.keys(Ht);for(let t of this.timelines.values())e.some(i=>t[i])&&Object.assign(this.change(t.id),Ht),t.audience?.
tooMany&&(this.change(t.id).audience={...t.audience,tooMany:void 0})}};var Pd=1e4,Sd=256,Rs=class{constructor(e,t){this.ledger=e;this.index=t}ledger;index;async reviewTimers(e){e.blankMillis&&
!this.ledger.hasPassed(e.blankMillis)&&!e.withheld.until&&!e.left&&await this.#i(this.ledger.change(e.id));let t=e.timers?.
filter(i=>this.ledger.hasPassed(i.dueMillis))??[];t.length>0&&(this.ledger.change(e.id).timers=e.timers.filter(i=>!t.includes(
i)));for(let{first:i}of t.sort((r,n)=>r.first-n.first))for(let r of await this.ledger.read(e,g(i,i+Xr-1)))this.ledger.hasRunOut(
r)?await this.blank(e,r):this.ledger.noteTimer(e,r);await this.#e(e);for(let i of e.timers??[])e.expiryDue=Math.min(e.expiryDue,
i.dueMillis)}async blank(e,t){let i=await Os(t);if(uo(this.ledger,e,t),await this.index.noteBlank(e,t),t.revision?.redacted&&
u(t)===u(e.newest)&&(e.previewAt=this.ledger.clusterMillis()+Pd),!w(e.intervals,u(t))){e.newest=i,e.blankMillis=Math.max(
e.blankMillis??0,it(t));return}e.uncounted=!0,await this.ledger.put(e,i),this.ledger.emit({kind:"revised",timeline:e.id,
old:t,new:i})}async#e(e){this.ledger.hasRunOut(e.newest)&&!w(e.intervals,u(e.newest))&&await this.blank(this.ledger.change(
e.id),e.newest);let t=this.ledger.hasPassed(e.previewAt);(e.newest?ue(e.newest)||this.ledger.hasRunOut(e.newest):t)&&!await this.#t(
this.ledger.change(e.id))&&t&&tt(e),(t||e.newest)&&(e.previewAt=void 0),e.expiryDue=Math.min(e.expiryDue,e.previewAt??1/0),
this.ledger.isTimed(e.newest)&&(e.expiryDue=Math.min(e.expiryDue,it(e.newest)))}async#t(e){let t=e.newest?u(e.newest)-1:
e.complete;e.newest=void 0;for(let i=0;i<Sd&&t>=q(e);i++){let r=hs(e,t);if(r){t=r.first-1;continue}let n=await this.ledger.
get(e,t--);if(!n||this.ledger.mayPreview(e,n))return e.newest=n,!!n}return t<q(e)}async#i(e){e.blankMillis=void 0;for(let t of e.
blanks??[])for(let i of await this.ledger.read(e,t))this.ledger.hasPassed(it(i))?e.blankMillis=Math.max(e.blankMillis??0,
it(i)):(this.ledger.drop(e,L(u(i))),Vt(e,L(u(i))));e.stale=e.unseen=!0,e.threads&&={...e.threads,partial:!0},Ut(e),e.views.
void=[],Ze(e,()=>[]),e.unsummed=e.intervals}};var _d=256,Zr=1e3,Ad=["SYNC_PRIORITY_LOW","SYNC_PRIORITY_NORMAL","SYNC_PRIORITY_HIGH"],Ds=class{constructor(e,t,i,r,n){this.
ledger=e;this.link=t;this.holes=i;this.resets=r;this.stream=n}ledger;link;holes;resets;stream;pull(e){let t=e.reduce((a,d)=>Math.
min(a,this.holes.pullAt(d)),1/0);if(this.ledger.now<t)return this.ledger.wakeAt(t);let i=e.slice(0,_d),r=i.map(a=>{let d=this.
holes.missing(a);return this.holes.forgetRevised(a),{timeline:a.id,after_seq_id:String(d[0].first-1),priority:Ad[a.priority],
only:d.map(l=>({first:String(l.first),last:String(l.last)}))}});this.ledger.stats.pulls++;let n=$t(i),o={reader:this.ledger.
config.user,limit:Zr,have:r};this.link.ask("pull",{sync:o},async({sync:a,problem:d})=>{if(a)return this.#e(i,n,a);let l=i.
find(({id:c})=>c===d?.metadata?.timeline);if(!l)return this.link.pause(d);n(l.id)&&(d?.title==="PERMISSION_DENIED"&&await this.
stream.concludeRemoval(this.ledger.change(l.id))||(l.refused=this.link.failedFor(this.ledger.change(l.id),d)))})}async#e(e,t,i){
this.resets.takeHistory(i.history);let r=new Map(i.timelines?.map(n=>[n.timeline?.timeline,n]));for(let n of e){if(!t(n.
id))continue;let o=r.get(n.id),a=this.ledger.change(n.id).floor;if(H(n))continue;await this.stream.raiseFloor(n,Math.max(
m(o?.timeline?.first_seq_id),m(o?.cursor?.floor_seq_id)));let d=o?.messages??[];await this.stream.fill(n,d,o?.previous_digest);
for(let l of d)await this.stream.take(n,{message:l});d.length===0&&n.floor===a&&!(o??i).has_more&&X(n)}}};var Rd=256,So=32,_o=8,Dd=1e3,Ls=class{constructor(e,t){this.ledger=e;this.link=t}ledger;link;#e=new Set;#t=0;#i;reset(){
this.#e.clear(),this.#t=0,this.#i=void 0}opens({id:e,priority:t}){let i=t===I.OnScreen&&this.ledger.isConversation(e)&&!this.
ledger.isFeed(e);return this.link.v2&&i&&(this.#e.has(e)||this.#e.size<So)}lacks(e){return e.priority===I.Background||e.
unfollowable?!1:!e.subscribed||this.#e.has(e.id)!==this.opens(e)}subscribe(e){let t=e.slice(0,Rd);for(let i of t)i.subscribed=
!0,this.#e.delete(i.id);this.link.ask("subscribe",{subscribe:{timelines:t.map(Ao)}},i=>{i.done||this.#o(t,i.problem)})}open(e=[],t=[]){
if(e.length===0||this.#t>=_o)return!1;for(let i of t)this.link.unfollow(i);for(let i of e)this.#t<_o&&this.opens(i)&&this.#s(
i);return!0}#s(e){e.subscribed=!0,this.#n();let t=this.link.unfollowed.splice(0,So);for(let i of t)this.#e.delete(i);this.#e.
add(e.id),this.#t++,this.#i=void 0,this.link.ask("open",{open:{follow:Ao(e),close:t}},({opened:i,problem:r})=>{if(this.#t--,
i)return this.#r(e.id,i);this.#e.delete(e.id),this.link.unfollowed.push(...t),this.#o([e],r)})}#r(e,{marks:t=[],next_page_token:i}){
let r=n=>this.ledger.emit({kind:"news",frame:n});for(let n of t)n.reader!==this.ledger.hiddenReader()&&r({receipt:{...n,
timeline:e}});i&&r({opened:{next_page_token:i}})}unsubscribe(e){if(this.#n(),this.link.unfollowed.length===0&&!e){this.#i=
void 0;return}if(this.#i??=this.ledger.now+Dd,this.link.v2&&!this.ledger.isDue(this.#i))return;this.link.unfollowed.length===
0&&this.link.unfollow(e);let t=this.link.unfollowed.shift();this.#e.delete(t),this.link.ask("unsubscribe",{unsubscribe:t},
()=>{})}ended(e,t){if(e.subscribed=!1,this.#e.delete(e.id),!e.left){if(e.role&&!e.resubscribed&&t.title==="PERMISSION_DE\
NIED"){e.resubscribed=!0;return}e.unfollowable=this.link.failedFor(e,t),this.link.live||=e.unfollowable&&e.id===this.ledger.
inbox}}#n(){this.link.unfollowed=this.link.unfollowed.filter(e=>!this.ledger.timelines.get(e)?.subscribed)}#o(e,t){this.
link.pause(t);for(let i of e)i.subscribed=!1,this.ledger.change(i.id)}};function Ao(s){let e=s.fromNow?0:s.complete;return{
timeline:s.id,after_seq_id:String(e),newest:s.fromNow,digest:e?s.digest:""}}var Ld=16,Cd=6e4,Di=s=>({count:m(s?.count),last:m(s?.last_seq_id),read:m(s?.read_seq_id),unread:m(s?.unread),firstUnread:m(
s?.first_unread_seq_id)}),Es=s=>({seq:s,at:0,reactions:[],replies:Di()}),Cs=class{constructor(e){this.ledger=e}ledger;storeSelection(e,t){
let i=e.selections??[],r=a=>a.tag&&this.ledger.now-a.fetchedMillis>Cd,n=i.slice(0,-Ld).filter(r);for(let{tag:a}of n)a!==
t.tag&&e.views.fresh.tags.delete(a);let o=i.filter(a=>!n.includes(a)&&!ut(a,t));e.selections=[...o,{...t,fetchedMillis:this.
ledger.now}]}async noteTags(e,t){if(this.ledger.isFeed(e.id))return;let i=L(u(t));e.views.fresh.summaries=A(e.views.fresh.
summaries,i),e.threads&&!ze(t,this.ledger.config.user)&&(e.views.fresh.replies=A(e.views.fresh.replies,i)),fs(e,t),Ze(e,
n=>!n.tag||mt(n,t)?n.gaps:A(n.gaps,i)),S(t)&&!t.revision?.redacted&&await this.#e(e,S(t),u(t));let r=B(t);r&&U(t.sender)===
this.ledger.config.user&&await this.#i(e,u(t),r),Dt(t)&&await this.#t(e,t)}async#e(e,t,i){let r=await this.ledger.get(e,
t);r&&!r.expires_at||(e.views.replied=A(e.views.replied,L(t)),Ze(e,n=>n.tag?n.gaps:P(n.gaps,L(t))),await this.changeSummary(
e,t,({at:n,replies:o})=>{i<=n||((o.count===0||ue(r))&&(e.views.reacted=i),o.count++,o.last=i)}))}noteBlank(e,t){return this.
changeSummary(e,S(t),({replies:i})=>{i.count===0||u(t)>i.last||t.revision?.redacted||(i.count--,i.unread>0&&u(t)>=i.firstUnread&&
U(t.sender)!==this.ledger.config.user&&i.unread--)})}async#t(e,{revises:t,...i}){let r=L(u(t));e.views.unrevised=P(e.views.
unrevised,r);let n=a=>ut(a,{})||!mt(a,i)||t.expired;Ze(e,a=>n(a)?a.gaps:P(a.gaps,r));let o=await this.ledger.get(e,r.first);
(!o||ti(o)||m(o.revision?.revision)+1!==m(t.revision))&&Ut(e),fs(e,o),fs(e,i)}readSummaries(e,{first:t,last:i}){return ye(
this.ledger.store,Qe(e.id,t),Qe(e.id,i))}async changeSummary(e,t,i){if(!w(e.intervals,t))return;let r=Qe(e.id,t),n=this.
ledger.batch.puts.get(r),o=this.ledger.batch.deletes.some(([d,l])=>d<=r&&r<=l),a=Es(t);n?a=JSON.parse(n):o||(a=(await this.
readSummaries(e,L(t)))[0]??a),await i(a),e.views.void=P(e.views.void,L(t)),this.ledger.batch.puts.set(r,JSON.stringify(a))}#i(e,t,i){
return e.views.reacted=t,this.changeSummary(e,i.target,r=>t>r.at&&en(r,i))}async takeSummaries(e,t,i,r){let{fresh:n,asking:o,
wished:a,reacted:d}=e.views;if(!(r<d)){for(let l of t)this.ledger.deleteKey(Qe(e.id,l)),a.summaries=P(a.summaries,L(l)),
w(o.summaries,l)&&w(e.intervals,l)&&(n.summaries=A(n.summaries,L(l)),e.unsummed&&=P(e.unsummed,L(l))),w(o.replies,l)&&(n.
replies=A(n.replies,L(l)));for(let l of i){let c=(l.reactions??[]).map(v=>({key:v.key,count:m(v.count),own:!!v.own})),h=Di(
l.replies),{following:b}=l;await this.changeSummary(e,u(l),v=>Object.assign(v,{at:r,reactions:c,replies:h,following:b}))}}}async readBack(e,t,i,r,n){
let o={messages:[],next:i.last,lacks:r,passed:0,uncounted:0,void:[]},{gaps:a}=ce(e,t),d=ce(e,{}).gaps,l=new Map,c=new Set,
h=0;for(let b=1;o.next>=i.first;b++){let{next:v}=o,E=w(a,v)??w(d,v)??w(e.views.void,v);if(E){o.next=E.first-1,b=0;continue}
if(o.lacks===0||!w(e.intervals,v))break;if(!l.has(v)){let K=t.tag?b:Math.max(o.lacks,o.passed,h),Z=g(Xn(e.intervals,v,K),
v),W=await this.ledger.read(e,Z);for(let z of W)l.set(u(z),z);let he=W.some(ue)?await this.readSummaries(e,Z):[];for(let z of he)
z.replies.count>0&&c.add(z.seq)}let R=l.get(v);if(R.revises?.expired||ue(R)&&!c.has(v)){o.void=A(o.void,L(v)),o.next--,h++;
continue}let V=mt(t,R);if(!V&&o.passed>=n)break;V&&this.ledger.isMessage(R)&&o.messages.push(R),o.next--,V&&(qe(R)||t.tag)?
o.lacks--:(o.passed++,V&&o.uncounted++)}return o.messages.reverse(),o}async shownCount(e,t,i){if(!i||i.last<q(e))return Di();
let r={...i,read:Math.max(i.read,Nt(e,t),ve(t)&&Bt(e))},n=Math.max(r.read+1,q(e));if(i.unread===0||i.firstUnread>=n)return r;
let o=await this.readBack(e,{tag:t},g(n,i.last),1/0,1/0),a=o.messages.filter(d=>Kt(this.ledger,d));return o.next>=n?r:{...r,
unread:a.length,firstUnread:u(a[0])}}};function en(s,{key:e,removed:t}){s.reactions.some(i=>i.key===e)||s.reactions.push(
{key:e,count:0,own:!1}),s.reactions=s.reactions.map(i=>i.key===e?{key:e,count:i.count-Number(i.own)+ +!t,own:!t}:i).filter(
i=>i.count>0)}var De={awaited:150,crowded:2e3,idle:5e3},ii=class{reportAt=1/0;unreported=0};var js=class s{constructor(e){this.ledger=e}ledger;up=!1;v2=!1;answered=!1;progress=new ii;fencedBy="";lastId=0;waiting=new Map;busy=new Set;greeted=!1;live=!1;listed=!1;dialogs=!1;changed=!1;modern=!1;unfollowed=[];pausedUntil=Ae;outboxPausedUntil=Ae;grants=0;knowsTags=!1;tagsAt=Ae;knowsWithheld=!1;acceptsWithheld=!1;knowsTerms=!1;toldOfTerms=!1;blocksVersion;connect(e,t){
Object.assign(this,new s(this.ledger)),this.up=!0,this.v2=t,this.reportWithin(De.awaited),this.knowsWithheld=!!e.knows_withheld,
this.dialogs=!!e.knows_dialogs,this.knowsTerms=!!e.knows_terms,this.knowsTerms||this.learnTerms(!1),this.#e(!!e.knows_tags)}hasTerms(){
return this.up&&!!this.ledger.account.terms}awaitsTerms(){return this.dialogs&&!this.toldOfTerms&&!this.ledger.account.terms}learnTerms(e,t=!1){
let{account:i}=this.ledger,r=e&&this.knowsTerms;if(this.toldOfTerms=!0,!!i.terms!==r&&(i.terms=r,this.ledger.storeAccount(),
!!r)){(i.token||t)&&this.relist();for(let n of this.ledger.timelines.values())n.intervals.length===0||n.timerSeconds!==void 0||
this.ledger.isFeed(n.id)||(this.ledger.change(n.id).termless=n.complete,n.unsummed=n.intervals,n.views.void=[])}}async takeAnswer(e){
let t=this.waiting.get(m(e.id));this.waiting.delete(m(e.id)),this.answered||=!!t,await t?.(e)}hasWholeInbox(){let e=this.
ledger.timelines.get(this.ledger.inbox);return this.live&&(e.announced<=e.complete||e.refused)}ask(e,t,i){let{grants:r}=this;
this.busy.add(e),this.waiting.set(++this.lastId,async o=>{this.busy.delete(e),await i(o),this.grants!==r&&this.ledger.endRefusals()});
let n=this.acceptsWithheld&&(t.sync??t.read)&&{accept_withheld:!0};return this.ledger.out.frames.push({id:String(this.lastId),
...t,...n}),String(this.lastId)}updateDialog(e,t,i){let{turn:r,id:n}=e,o={user:this.ledger.config.user,partial_success:!0,
updates:[{timeline:n,...t}]};this.ask("ack read",{update_dialogs:o},async({update_dialogs:a,problem:d})=>{let l=d?.title??
a?.failed?.[0]?.error?.reason;Pe(d)?this.tagsAt=this.ledger.now+6e4:!a&&j(d)?this.pauseOutbox(d):e.turn===r&&(this.ledger.
change(n),l?this.ledger.emit({kind:"refused",timeline:n,reason:l}):e.threads&&!e.left&&this.resync(),await i(l))})}fence(){
let{account:e,out:{frames:[t]}}=this.ledger;if(!this.v2||!t||this.fencedBy===e.history)return;this.fencedBy=e.history;let i=is(
e);i&&(t.history=i)}reportWithin(e){this.progress.reportAt=Math.min(this.progress.reportAt,this.ledger.now+e)}wasHeldBack(e){
return this.v2&&(e?.title===Lt||e?.title==="HISTORY_CHANGED")}recover(e){this.greeted&&=e?.title!=="HISTORY_CHANGED",this.
pause(e)}pause(e){if(!(e?.title===Lt&&e.retry_after_millis===void 0)){if(e?.title==="WITHHELD"&&this.knowsWithheld&&!this.
acceptsWithheld){this.acceptsWithheld=!0;return}this.pausedUntil=Math.max(this.pausedUntil,this.ledger.now+(e?.retry_after_millis||
1e3))}}pauseOutbox(e){if(e?.title!=="RATE_LIMITED"&&e?.title!=="CHECK_UNAVAILABLE")return this.pause(e);let t=this.ledger.
now+(e.retry_after_millis||1e3);this.outboxPausedUntil=Math.max(this.outboxPausedUntil,t)}failedFor(e,t){if(t?.title==="\
DIVERGED")X(e);else if(t?.title==="HISTORY_CHANGED"||j(t))this.recover(t);else return this.ledger.emit({kind:"refused",timeline:e.
id,reason:t?.title??""}),!0;return!1}relist(){this.ledger.setToken(),this.listed=!1}resync(){this.changed=!0}setMissed(e){
e&&this.relist(),!!this.ledger.account.missed!==e&&(this.ledger.account.missed=e,this.ledger.storeAccount())}setForgotten(e,t){
let i=this.ledger.account.forgotten??[];t!==i.includes(e)&&(t?i.length<Qr?this.ledger.account.forgotten=[...i,e]:this.relist():
this.ledger.account.forgotten=i.filter(r=>r!==e),this.ledger.storeAccount())}doubtCursors(){this.listed&&=this.dialogs}unfollow(e){
e.subscribed&&this.up&&this.unfollowed.push(e.id),e.subscribed=!1}hasTags(){return this.up&&this.knowsTags&&this.ledger.
now>=this.tagsAt}#e(e){this.knowsTags=e,!!this.ledger.account.mentions!==e&&(this.ledger.account.mentions=e,this.ledger.
storeAccount(),e&&this.relist())}};var Ed=200,qs=256,Is=class{constructor(e,t,i){this.ledger=e;this.link=t;this.stream=i}ledger;link;stream;#e;reset(){this.#e=
void 0}markRead(e,t){let i=Math.min(t,e.complete);e.mainOnly&&i>Math.max(e.threads?.read??e.readAcked,e.unsentRead??0)&&
(e.unreadReplies&&this.link.reportWithin(De.awaited),e.unsentRead=i),this.#t(e,t)}markMainRead(e,t){bs(e),this.#t(e,t)}holdsRead(e){
return!!e.mainOnly&&this.link.awaitsTerms()}readMarks(e){let t=e.read>e.readAcked?e.read:0,i=Math.max(e.unsentRead??0,e.
mainOnly&&this.link.hasTerms()?0:t);return{...i>0&&{read_seq_id:String(i)},...t>i&&{main_read_seq_id:String(t)}}}#t(e,t){
Math.min(t,e.complete)<=e.read||((e.unread>0||e.stale)&&this.link.reportWithin(De.awaited),e.read=Math.min(t,e.complete),
e.uncounted=!0,Vr(e))}owesStored(e){return!H(e)&&!e.unackable&&e.complete>e.delivered&&this.ledger.acknowledges(e.id)}async clear(e,t){
let i=Math.max(e.complete,u(e.newest),e.unreadThreads?.[0]?.last??0)+1;(i>e.floor||e.dropped)&&(e.cleared=i,e.clearedTo=
i,Vr(e),await this.stream.raiseFloor(e,i)),t&&(e.hiddenAt=e.floor,e.hiding=!0,e.revived=void 0)}clearsByUpdate(e){return!!(e.
cleared??e.hiding)&&(!!e.left||!!e.role&&!e.rewound&&this.link.hasTerms())}sendClear(e){let t=e.cleared??0,i=e.hiding?e.
hiddenAt??0:0;this.link.updateDialog(e,{floor_seq_id:String(t),hide_before_seq_id:String(i)},r=>{!e.left&&!r&&(this.#s(e.
id),e.hiding&&e.announced>=e.hiddenAt&&this.link.resync()),!e.left&&r&&r!=="PERMISSION_DENIED"&&X(e),e.unackable=e.left?
r==="PERMISSION_DENIED"&&!e.leftAt:!!r,!e.unackable&&(t>=(e.cleared??0)&&(e.cleared=void 0),i>=(e.hiddenAt??0)&&(e.hiding=
void 0))})}takeHidden({timeline:e="",floor_seq_id:t}){let i=this.ledger.timelines.get(e);i&&m(t)>(i.hiddenAt??0)&&(this.
ledger.change(e).hiddenAt=m(t))}async takeReceipt(e){let t=e.receipt;if(t.reader===this.ledger.hiddenReader())return this.
takeHidden(t);if(t.reader===this.ledger.config.user){let i=this.ledger.change(t.timeline),r=m(t.read_seq_id);i&&(r<i.readAcked||
i.movedBack&&r>i.read)&&(i.stale=!0,i.overtaken=!0),i?await this.takeMarks(i,r,m(t.floor_seq_id)):this.link.doubtCursors()}
this.ledger.emit({kind:"news",frame:e})}async takeMarks(e,t,i){e.rewound||(e.readAcked=Math.max(e.readAcked,t),t>e.read&&
(e.read=t,e.uncounted=!0,e.overtaken=!0)),await this.stream.raiseFloor(e,i)}ack(e,t){let{user:i}=this.ledger.config,r={"\
ack stored":this.ledger.reader,"ack read":i,hide:this.ledger.hiddenReader()}[e],n=e==="ack read"&&!!t[0].rewound,a=t.filter(
c=>e!=="ack read"||!!c.rewound===n).slice(0,qs).map(c=>({t:c,turn:c.turn,item:this.#i(c,e),rewind:n})),d=a.map(({item:c})=>c),
l={reader:r,partial_success:!0,items:d,...n&&{rewind:n}};this.link.ask(e==="hide"?"ack read":e,{ack:l},c=>{if(!c.ack&&(e!==
"hide"||j(c.problem)))return this.link.pause(c.problem);for(let h of a)this.answered(e,h,c.ack?.failed)})}#i(e,t){return t===
"ack stored"?{timeline:e.id,delivered_seq_id:String(e.complete)}:t==="hide"?{timeline:e.id,floor_seq_id:String(e.hiddenAt)}:
e.rewound?{timeline:e.id,read_seq_id:String(e.read)}:{timeline:e.id,...this.readMarks(e),...e.cleared&&{floor_seq_id:String(
e.cleared)}}}answered(e,{t,turn:i,item:r,rewind:n=!1},o){let a=o?.find(({timeline:d})=>d===t.id);if(e!=="ack stored"&&this.
link.dialogs&&!a&&this.#s(t.id),t.turn===i){if(this.ledger.change(t.id),a)t.unackable||=a.error?.reason!=="TIMELINE_NOT_\
FOUND",a.error?.reason!=="PERMISSION_DENIED"&&X(t);else if(!t.unackable){jd(t,e,r,n);let d=t.threads?.unread&&(r.read_seq_id??
r.floor_seq_id);e==="ack read"&&t.threads&&(n||d)&&this.link.resync()}}}#s(e){let t=this.ledger.change(e);!t||!this.ledger.
mayHaveDialog(e)||(t.uncounted=!0,(!t.dialog?.exists||t.dialog.markedUnread&&t.unsent?.markedUnread===void 0)&&this.link.
resync())}isAckDue(){return this.#e??=this.ledger.now+Ed,this.ledger.isDue(this.#e)?(this.#e=void 0,!0):!1}};function Ro(s,e){
e>s.read||(s.read=e-1,s.readAcked=Math.min(s.readAcked,s.read),s.unsentRead&&=Math.min(s.unsentRead,s.read)||void 0,s.rewound=
!0,s.uncounted=!0)}function jd(s,e,t,i){let r=m(t.read_seq_id),n=m(t.floor_seq_id);e==="ack stored"?s.delivered=Math.max(
s.delivered,Math.min(m(t.delivered_seq_id),s.complete)):e==="hide"?n>=(s.hiddenAt??0)&&(s.hiding=void 0):(s.readAcked=Math.
max(s.readAcked,Math.min(Math.max(r,m(t.main_read_seq_id)),s.read)),!i&&r>=(s.unsentRead??0)&&(s.unsentRead=void 0),!i&&
s.threads&&r>s.threads.read&&(s.threads={...s.threads,read:r}),i&&r<=s.read&&(s.rewound=void 0,s.movedBack=!0,s.readAcked=
r),n>=(s.cleared??0)&&(s.cleared=void 0))}var Id=64,Do=32,qd=1e4,Fs=class{constructor(e,t,i){this.ledger=e;this.link=t;this.marks=i}ledger;link;marks;#e=0;#t=[];#i=!1;reset(){
this.#e=0,this.#t=[],this.#i=!1}carriesRead(e){return this.marks.holdsRead(e)?!1:this.link.v2&&e.doubt===x.NoDoubt&&gt(e)&&
!e.rewound&&!e.cleared}flush(e){this.link.reportWithin(0),this.#i||=e}awaitsConfirmation(){return this.link.up&&this.#t.
length>0&&(this.#i||this.link.busy.has("confirm"))}report(e=[]){let{now:t,out:{frames:i}}=this.ledger,r=e.flatMap(h=>this.#n(
h)??[]),n=t>=(this.#t[0]?.askAt??1/0),o=this.#i||n||e.some(h=>this.#r(h));this.link.reportWithin(De.idle);let a=r.length>
0&&this.#s(o||i.length>0),d=a?this.#o(r.slice(0,qs)):{};(a||r.length===0)&&(this.link.progress=new ii);let l=a&&r.length>
qs;l&&this.link.reportWithin(0);let c=this.#a(o||l);if(c&&i.length===0)return this.#d(d);a&&i.unshift(d),c&&this.#d({})}#s(e){
let{unreported:t,reportAt:i}=this.link.progress;return this.#t.length>=Do?!1:e||t>=Id||this.ledger.isDue(i)}#r(e){let i=this.
link.dialogs&&this.ledger.mayHaveDialog(e.id)&&(!e.dialog?.exists||!!e.dialog.markedUnread);return this.carriesRead(e)&&
(e.stale||!!e.unsent||i||!!(e.unsentRead&&e.threads?.unread))}#n(e){let t=this.#t.flatMap(o=>o.marks.get(e)??[]).filter(
o=>o.turn===e.turn),i=(o,a)=>t.every(d=>m(d.item[o])<a),r={};this.marks.owesStored(e)&&i("delivered_seq_id",e.complete)&&
(r.delivered_seq_id=String(e.complete));let n=this.carriesRead(e)?this.marks.readMarks(e):{};for(let o of["read_seq_id",
"main_read_seq_id"])n[o]&&i(o,m(n[o]))&&(r[o]=n[o]);return Object.keys(r).length>0?{t:e,turn:e.turn,item:r}:void 0}#o(e){
let t=++this.#e,i=this.ledger.now+qd;this.#t.push({number:t,askAt:i,marks:new Map(e.map(n=>[n.t,n]))});let r=e.map(({t:n,
item:{delivered_seq_id:o,...a}})=>({timeline:n.id,stored_seq_id:o,...a}));return{report:{number:String(t),marks:r}}}#a(e){
if(this.link.busy.has("confirm"))return!1;this.#i=!1;let[t]=this.#t;return!!t&&(e||this.#t.length>=Do||this.ledger.isDue(
t.askAt))}#d(e){this.link.ask("confirm",e,t=>{t.done||this.link.pause(t.problem)})}takeFailure(e){let t=this.#t.find(i=>i.
number===m(e.number));t&&(t.failed=e,e.problem&&(this.#t=this.#t.filter(i=>i!==t),this.link.reportWithin(0),this.link.recover(
e.problem)))}takeConfirmation(e){for(;this.#t[0]&&this.#t[0].number<=e;){let{marks:t,failed:i}=this.#t.shift();for(let r of t.
values())r.item.delivered_seq_id&&this.marks.answered("ack stored",r,i?.stored),(r.item.read_seq_id??r.item.main_read_seq_id)&&
this.marks.answered("ack read",r,i?.read)}}};var Us=class{constructor(e,t,i){this.ledger=e;this.index=t;this.link=i}ledger;index;link;markTagRead(e,t,i){let r=this.ledger.
timelines.get(e);if(!r||r.left||!this.ledger.mayHaveDialog(e))return;let n=Math.min(i,r.complete),o=Math.max(r.views.sentMarks.
get(t)??0,ce(r,{tag:t}).count?.read??0);n<=Math.max(Nt(r,t),o)||(wi(r,a=>a.tag!==t),this.ledger.change(e).unsentTags=[...r.
unsentTags??[],{tag:t,read:n}])}sendTagMarks(e){let t=e.unsentTags.slice(0,li),i=t.map(({tag:r,read:n})=>({tag:r,read_seq_id:String(
n)}));this.link.updateDialog(e,{read_tags:i},r=>this.#e(e,t,r))}async#e(e,t,i){if(i==="PERMISSION_DENIED"){e.unsettable=
!0;return}for(let{tag:r,read:n}of t){e.views.sentMarks.set(r,n),i||vs(e,ve(r),n),await this.index.changeSummary(e,ve(r),
async a=>{a.replies=await this.index.shownCount(e,r,a.replies)});let o=ce(e,{tag:r});o.count?.count&&this.index.storeSelection(
e,{...o,count:await this.index.shownCount(e,r,o.count)})}wi(e,r=>!t.includes(r)),et(e)}};var Li=s=>s.target||Ie(s);async function Ci(s,e,t){if(!Li(t)||t.targetId||t.reason===Y)return;let i=await s.shown(e,Li(t));
i&&(t.targetId=i.message_id)}function Lo(s,e){if(s.target===0){s.attributes=Rt(s.attributes,u(e));return}s.target=u(e),s.
expectedRevision&&=0,S(e)&&s.kind==="edit"&&(s.attributes=Rt(s.attributes,S(e)))}var tn=s=>!!(s.expiresAt||s.timerSeconds);function Co(s,e){fi(e)&&s.dialog?.exists&&(e.timerSeconds??=s.timerSeconds)}function Eo(s,e){
return s.expiresAt?{expires_at:s.expiresAt}:s.timerSeconds||e?{timer_seconds:s.timerSeconds}:{}}function si(s,e){e&&(s.expiresAt=
e,s.expiresMillis=ei(s.expiresMillis,O(e)))}function jo({append:s,echo:e},t){let i=s?.server_time;return!i||t.expiresAt||
!t.timerSeconds?e?.expires_at:new Date(O(i)+1e3*t.timerSeconds).toISOString().slice(0,19)+i.slice(19)}function Io(s,e,t){
!fi(e)||t.expires_at||(u(t)>(s.termless??0)&&s.timerSeconds!==void 0?e.timerSeconds=0:e.timerSeconds=ns(s)||void 0)}var qo=(s,e)=>s.expectedRevision!==void 0&&s.timeline===e.timeline&&s.target===e.target,Ns=class{constructor(e){this.ledger=
e}ledger;operations=[];#e=!1;async load(){this.operations=await ye(this.ledger.store,"o","p");for(let e of this.operations){
if(!this.ledger.timelines.has(e.timeline))throw Ye("an operation lacks its timeline");e.state==="sending"&&Object.assign(
e,{state:"unknown",maybe:!0})}}takeMuteChange(){let e=this.#e;return this.#e=!1,e}operation(e,t){return this.operations.
find(i=>i.timeline===e&&i.id===t)}nextOrder(){return(this.operations.at(-1)?.order??0)+1}enqueue(e){let{kind:t,id:i,timeline:r,
target:n=0,type:o="",payload:a="",attributes:d,clientTime:l=""}=e,{expectedRevision:c,timerSeconds:h,expiresAt:b,expiresMillis:v,
targetId:E}=e,R={kind:t,id:i,timeline:r,target:n,type:o,payload:a,attributes:{...d},clientTime:l,order:this.nextOrder(),
state:"queued",seqId:0,reason:"",attempts:0,sinceMillis:this.ledger.now,maybe:!1,...$({expectedRevision:c,timerSeconds:h,
expiresAt:b,expiresMillis:v,targetId:E})};return this.operations.push(R),this.setState(R,"queued"),R}storeOperation(e){this.
ledger.batch.puts.set(Hr(e.order),JSON.stringify(e))}setState(e,t){if(e.state=t,t==="sent"&&this.#s(e),t==="sent"&&Fe(e)){
let i=Ue(this.ledger.timelines.get(e.timeline),this.ledger.clusterMillis());e.expiresMillis=ei(i,O(e.expiresAt)),e.expiresMillis||
delete e.expiresMillis}this.#r(e),this.storeOperation(e),this.ledger.emit({kind:"outbox",timeline:e.timeline,operation:{
...e}})}requeue(e){return this.setState(e,e.maybe?"unknown":"queued")}end(e,t){e.reason=t,this.setState(e,e.maybe?"unkno\
wn":"rejected")}remove(e){this.operations=this.operations.filter(t=>t!==e),e.state!=="sent"&&this.#r(e),this.ledger.deleteKey(
Hr(e.order)),this.ledger.emit({kind:"removed",timeline:e.timeline,operation:{...e}})}async echo(e,t){let i=this.operation(
e.id,t.message_id);i&&i.state!=="sent"&&(i.maybe||i.state==="sending")&&t.sender===this.ledger.reader&&await Fd(i,t)&&(i.
seqId=u(t),i.reason="",delete i.detail,Fe(i)&&sn(e),this.setState(i,"sent")),this.forgetSent(e),this.anchor(e,t)}anchor(e,t){
for(let i of this.operations)!i.adrift||i.timeline!==e.id||i.targetId!==t.message_id||(delete i.adrift,Lo(i,t),i.reason===
Y?this.revive(i):this.setState(i,i.state))}forgetSent(e){for(let t of this.operations)t.timeline===e.id&&t.state==="sent"&&
t.seqId<=e.complete&&this.remove(t)}resendSent(){for(let e of this.operations)e.state==="sent"&&(e.seqId=0,e.maybe=!0,this.
requeue(e))}disconnect(){for(let e of this.operations)e.state==="sending"&&(e.maybe=!0,this.requeue(e))}expire(){let{maxAttempts:e=0,
maxAgeMillis:t=0}=this.ledger.config;for(let i of this.operations.filter(Se)){let r=i.sinceMillis+t;e>0&&i.attempts>=e||
t>0&&this.ledger.now>=r?this.end(i,"GAVE_UP"):t>0&&this.ledger.wakeAt(r)}}async retry(e,t){let i=this.operation(e,t);!i?.
reason||i.reason===Y||(i.reason===ss&&(i.expectedRevision=await this.#i(i)),delete i.restored,this.revive(i))}revive(e){
delete e.detail,this.requeue(Object.assign(e,{reason:"",attempts:0,sinceMillis:this.ledger.now}))}async prepare(e,t){let{
kind:i,id:r,timeline:n,target:o,type:a,payload:d,attributes:l,clientTime:c,expectedRevision:h}=t,b={kind:i,id:r,timeline:n,
target:o,type:a,payload:d,attributes:l,clientTime:c,expectedRevision:h};return b.timerSeconds=t.timerSeconds??void 0,await Ci(
this.ledger,e,b),Co(e,b),i==="edit"&&await this.#t(e,b),b}async#t(e,t){let i=await this.ledger.shown(e,t.target);i?.silent&&
(t.attributes={[qt]:"",...t.attributes});let r=this.operations.filter(o=>o.kind==="edit"&&o.timeline===t.timeline&&o.target===
t.target&&!o.reason);t.attributes={[je]:(r.at(-1)??i)?.attributes?.[je]??"",...t.attributes},Q(t).length===0&&delete t.attributes[je];
let n=m(i?.thread_seq_id);n&&!S(t)&&(t.attributes=Rt(t.attributes,n)),si(t,i?.expires_at),this.ledger.config.overwritingEdits||
(t.expectedRevision??=await this.#i(t))}async#i(e){let t=await this.ledger.shown(this.ledger.timelines.get(e.timeline),e.
target),i=this.operations.filter(r=>r.state==="sent"&&qo(r,e));return t&&Math.max(m(t.revision?.revision),...i.map(r=>r.
expectedRevision+1))}#s(e){for(let t of this.operations)!qo(e,t)||t.order<=e.order||t.state!=="queued"||t.expectedRevision===
e.expectedRevision&&(t.expectedRevision++,this.storeOperation(t))}queuedMute(e){let t=i=>!i.reason&&i.state!=="sent"&&this.
ledger.mutedBy(i)===e;return this.operations.filter(t).map(Ft).at(-1)}#r(e){let t=this.ledger.mutedBy(e);!t||e.state==="\
sending"||(this.#e=!0,e.state==="sent"&&(!this.ledger.account.token||t.dialog?.exists&&!e.maybe)&&(this.ledger.change(t.
id).dialog=_e(t.dialog,Ft(e))))}};async function Fd(s,e){if(s.target!==u(e.revises))return!1;let t=fe({sender:e.sender,client_time:s.
clientTime},s);return s.kind!=="append"||await Ne(e)===await Ne(t)}function sn(s){s.audience?.outdated||(s.audience={...s.
audience,outdated:!0})}var Ud=400,Bs=s=>!!(s.role||s.left||s.audience?.exists),Hs=class{constructor(e,t,i){this.ledger=e;this.link=t;this.outbox=
i}ledger;link;outbox;#e=new Map;#t;countWrites(e,t){let i=(this.#e.get(e)??0)+t;i>0?this.#e.set(e,i):this.#e.delete(e)}disconnect(){
this.#e.clear()}wrote(e,t){this.link.v2&&this.#t===e&&(this.#t=void 0);let i=e.audience??{},r=t?.inboxes?m(t.recipients_version):
0;if(r>0&&r!==i.version){this.ledger.change(e.id).audience={exists:!0,version:r,outdated:!0};return}let n=r===0||!i.hash;
n!==!!i.outdated&&(this.ledger.change(e.id).audience={...i,outdated:n})}needsAudience(e){return this.link.modern?Bs(e)&&
e.audience?.outdated&&!e.audience.tooMany&&!this.#e.has(e)?!0:this.outbox.operations.some(t=>t.timeline===e.id&&It(t)):!1}askAudience(e){
let{turn:t}=e;this.#t=e;let i={timeline:e.id,page_size:Ud};this.link.ask("audience",{list_participants:i},async({list_participants:r,
problem:n})=>{!r&&j(n)?(this.link.greeted=!1,this.link.pause(n)):e.turn===t&&e.doubt!==x.Restored&&await this.#i(this.ledger.
change(e.id),r)})}async#i(e,t){let i=await Nd(t),r=this.outbox.operations.filter(o=>o.timeline===e.id&&It(o)),n=e.audience?.
hash?e.audience.hash===i:!r.some(o=>o.maybe);for(let o of r)delete o.restored,n?this.outbox.storeOperation(o):this.outbox.
end(o,jt);e.audience={...e.audience,hash:i,tooMany:!i,outdated:this.#e.has(e)||this.#t!==e},m(t?.conversation?.count)>0&&
!t?.conversation?.fan_out&&(e.audience.version=0)}doubtAudiences(){for(let e of this.outbox.operations){let t=this.ledger.
timelines.get(e.timeline);if(e.adrift&&e.reason===Y&&this.outbox.revive(e),!Fe(e)||e.reason||!Bs(t))continue;let i=this.
link.v2&&e.kind==="append";(e.maybe||e.state==="sending"&&!i)&&sn(t),e.restored=!0,this.outbox.storeOperation(e)}for(let e of this.
ledger.timelines.values())e.audience&&={exists:!!e.audience.exists,hash:!e.audience.outdated&&e.audience.hash||""}}};async function Nd(s){
if(!s||s.next_page_token)return"";let e=(s.participants??[]).map(t=>`${t.user} ${m(t.first_seq_id)} ${O(t.joined_at)}
`);return Zt(e.join("")||String(m(s.recipients_version)))}var $s=(s,e)=>U(e?.sender)===s.config.user,Ws=class{constructor(e,t,i,r,n){this.ledger=e;this.outbox=t;this.t=i;this.equal=
r;this.first=n}ledger;outbox;t;equal;first;recalls=[];writes=[];#e=new Map;#t=new Map;async takeEntry(e){let{t}=this,i=u(
e.revises);this.#e.set(u(e),e),this.#t.has(i)||this.#t.set(i,m(e.revises.revision)-1),!(!e.revises.redacted||!$s(this.ledger,
e)||i<this.first||w(t.intervals,i))&&this.recalls.push({...await Gs(this.ledger,t,i),reason:i>this.equal?Y:""})}async takeMessage(e){
let{t,equal:i}=this,r=u(e),n=this.#e.get(u(e.revision)),o=$s(this.ledger,e)&&B(e);if(o&&(this.writes=this.writes.filter(
b=>Ie(b)!==o.target||B(b)?.key!==o.key)),r<=i&&u(e.revision)<=i||e.revision?.expired)return;if(e.revision?.redacted){if(!$s(
this.ledger,e)&&!$s(this.ledger,n))return;r<=i?this.recalls.push(await Gs(this.ledger,t,r)):this.#i(e);return}let{type:a,
payload:d,attributes:l}=e,c=Ue(t,O(e.server_time)),h={kind:"append",id:e.message_id,timeline:t.id,type:a,payload:d,attributes:l,
maybe:!0,restored:Bs(t),expiresMillis:c};if(si(h,e.expires_at),r>i&&e.sender===this.ledger.reader)Io(t,h,e),this.writes.
push({...h,clientTime:e.client_time});else if(r<=i&&n?.sender===this.ledger.reader){let b=this.ledger.config.overwritingEdits?
void 0:this.#t.get(r)??0;this.writes.push({...h,kind:"edit",id:n.message_id,target:r,expectedRevision:b})}}#i(e){this.writes=
this.writes.filter(t=>t.id!==e.message_id),e.sender!==this.ledger.reader&&(this.t.recalled=Yr(this.t.recalled,e.message_id))}async adapt(e){
let{equal:t}=this,i=await this.ledger.get(this.t,e.target);if(!i||e.reason===Y)return;if(e.target>t&&e.kind==="recall")return this.#i(
i),this.outbox.remove(e);if(e.reason)return;let r=this.writes.find(o=>o.target===e.target||o.kind==="append"&&o.id===i.message_id),
n=this.#t.get(e.target);if(e.target>t&&r)Object.assign(r,{type:e.type,payload:e.payload,attributes:e.attributes}),this.outbox.
remove(e);else if(e.target<=t&&n!==void 0){if(this.writes=this.writes.filter(o=>o!==r),e.expectedRevision===void 0)return;
e.expectedRevision=n+Math.max(0,e.expectedRevision-m(i.revision?.revision)),this.outbox.storeOperation(e)}}};async function Gs(s,e,t){
return{kind:"recall",id:await Zt(`${s.reader} ${s.account.history} ${t}
`),timeline:e.id,target:t,restored:!0}}var Vs=class{constructor(e,t){this.ledger=e;this.outbox=t}ledger;outbox;async lostOperations(e,t,i){let r=new Ws(this.ledger,
this.outbox,e,t,i),n=(await this.ledger.read(e,g(Math.max(1,i)))).filter(o=>!o.source);for(let o of n)u(o)>t&&u(o.revises)>
0&&await r.takeEntry(o);for(let o of n)o.revises||await r.takeMessage(o);for(let o of this.outbox.operations)o.timeline!==
e.id||o.adrift||(await Ci(this.ledger,e,o),o.target>0&&o.state!=="sending"&&o.state!=="sent"&&await r.adapt(o));for(let o of r.
writes)await Ci(this.ledger,e,o),o.adrift=!!o.targetId&&Li(o)>t,!o.adrift&&Ie(o)>t&&(o.reason=Y);return[...r.recalls,...r.
writes.filter(o=>!this.ledger.hasPassed(o.expiresMillis))]}#e(e,t){if(!e.targetId||Li(e)<=t)return this.outbox.end(e,Y);
e.adrift=!0,this.outbox.storeOperation(e)}rewindOutbox(e,t){for(let i of this.outbox.operations)i.timeline!==e.id||i.state===
"sending"||i.reason===Y||(i.state==="sent"?this.outbox.remove(i):i.target>t&&this.#e(i,t));this.rewindTags(e,t)}rewindTags(e,t){
for(let i of this.outbox.operations)i.timeline!==e.id||i.state==="sending"||i.reason===Y||Ie(i)>t&&this.#e(i,t);wi(e,i=>i.
read<=t),xi(e,i=>i.root<=t),e.expired=e.expiredMillis=void 0,e.termless&&=Math.min(e.termless,t),ms(e),this.ledger.dropSummaries(
e,g(1)),e.unsummed=e.intervals}repeat(e,t,i=""){let r=this.outbox.operations.filter(n=>n.timeline===e.id&&Se(n)&&t.length>
0);for(let n of t){if(this.outbox.operation(e.id,n.id))continue;let o=this.outbox.enqueue(n);o.maybe=!!n.maybe,n.adrift&&
(o.adrift=!0),n.restored&&(o.restored=!0),n.reason||i?this.outbox.end(o,n.reason||i):this.outbox.requeue(o)}for(let n of r){
let o=this.outbox.nextOrder();this.outbox.remove(n),n.order=o,this.outbox.operations.push(n),this.outbox.requeue(n)}}async recallAgain(e,t){
e.recalled?.includes(t.message_id)&&(e.recalled=_s(e.recalled,t.message_id),t.revision?.redacted||this.repeat(e,[await Gs(
this.ledger,e,u(t))]))}async leaveAgain(){for(let e of this.ledger.account.quit??[])if(this.ledger.timelines.get(e)?.listed){
if(this.ledger.account.missed)this.ledger.setQuit(e,!1);else if(this.ledger.account.restored){let t=await Zt(`${this.ledger.
reader} ${this.ledger.account.history}
`);this.outbox.operation(e,t)||this.outbox.enqueue({kind:"leave",id:t,timeline:e})}}this.ledger.account.restored&&(this.
ledger.account.restored=void 0,this.ledger.storeAccount())}async keepUnverified(e,t){if(!e.lostAfterMillis)return;let i=(await this.
ledger.read(e,g(1,t-1))).find(n=>O(n.server_time)>e.lostAfterMillis);if(!i)return;e.lostAfterMillis=void 0;let r=await this.
lostOperations(e,u(i)-1,1);this.repeat(e,r.filter(n=>n.kind!=="recall"),jt)}};var Bd=8,Hd=16,$d=131072,Wd=8192,Ks=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r}ledger;link;outbox;audiences;#e=new WeakMap;#t;sendOutbox(){
this.ledger.isDue(this.link.outboxPausedUntil)&&this.#i(e=>e.doubt===x.NoDoubt||e.refused||!!e.left)}sendWithHello(){if(!is(
this.ledger.account))return;let e=Wd;this.#i((t,i)=>{let r=lt(i.payload)+ee(i.type+Object.entries(i.attributes).flat().join(
"")).length;return i.kind!=="append"||i.restored||t.doubt!==x.NoDoubt||r>e?!1:(e-=r,!0)})}takeEchoed(){let e=this.#t;return this.#t=
void 0,e}#i(e){let t=this.outbox.operations.filter(r=>r.state==="sending"),i=new Set;for(let r of this.outbox.operations){
let n=this.ledger.timelines.get(r.timeline);if(!Se(r)||i.has(n))continue;let o=t.filter(a=>a.timeline===n.id).at(-1);if(!this.#s(
r,o)||!e(n,r))i.add(n);else if(this.#n(r))this.outbox.end(r,"UNSUPPORTED");else if(It(r)&&(n.left||n.refused||!this.link.
modern))this.outbox.end(r,jt);else if(It(r)||r.adrift&&this.#r(r))i.add(n);else if(r.adrift)this.outbox.end(r,Y);else{if(!this.#o(
t,r))return;t.push(r),this.#a(n,r,o)}}}#s(e,t){return!t||this.link.v2&&e.kind==="append"&&t.kind==="append"&&t.order<e.order}#r(e){
let t=this.outbox.operation(e.timeline,e.targetId);return!!t&&!t.reason&&(t.order<e.order||!Se(t))}#n(e){return!this.link.
knowsTerms&&e.kind==="append"&&tn(e)?!0:e.kind==="leave"&&!this.link.modern||!this.link.knowsTags&&!!B(e)}#o(e,t){let i=e.
reduce((r,n)=>r+lt(n.payload),lt(t.payload));return e.length>0&&i>$d?!1:e.length<(this.link.v2?Hd:Bd)}#a(e,t,i){t.attempts++,
this.outbox.setState(t,"sending"),Fe(t)&&this.audiences.countWrites(e,1);let r=this.#d(t);i&&(r.after=this.#e.get(i)),this.
link.v2&&r.append&&(r.accept_echo=!0);let n=this.link.ask("outbox",r,o=>{o.echo&&r.accept_echo&&(this.#t=Vd(this.ledger.
inbox,r.append,o));let a=this.ledger.timelines.get(e.id)!==e;Fe(t)&&!a&&(this.audiences.countWrites(e,-1),this.ledger.pending.
add(e),o.problem||this.audiences.wrote(e,o.append)),this.#l(t,o)});this.#e.set(t,n)}#d(e){if(e.kind==="leave")return{set_participants:{
timeline:e.timeline,remove:[this.ledger.config.user]}};let t={timeline:e.timeline,message_id:e.id,sender:this.ledger.reader},
i={type:e.type,payload:e.payload,attributes:e.attributes};if(e.kind==="append"){let o=e.clientTime&&{client_time:e.clientTime},
a=Eo(e,this.link.hasTerms());return{append:{...t,...i,...o,...a,fan_out:{recipients:!0}}}}let r=e.kind==="edit"?{content:i}:
{redact:!0},n=e.expectedRevision!==void 0&&{expected_revision:String(e.expectedRevision)};return{revise:{...t,seq_id:String(
e.target),...r,...n}}}#l(e,t){let{append:i,revise:r,set_participants:n,problem:o}=t;if(e.state!=="sending")return;let a=u(
i??r),d=Pe(o)&&(Q(e).length>0||tn(e));if(n)this.ledger.setQuit(e.timeline,!0),this.outbox.setState(e,"sent"),this.outbox.
remove(e);else if(Gd(e,o))this.outbox.remove(e);else if(a>0){let l=this.ledger.change(e.timeline);e.seqId=a,l.announced=
Math.max(l.announced,a),si(e,jo(t,e)),this.outbox.setState(e,"sent"),this.outbox.forgetSent(l)}else this.link.wasHeldBack(
o)?(e.attempts--,this.link.recover(o),this.outbox.requeue(e)):j(o)&&!d?(e.maybe||=o?.retry_after_millis===void 0||o.title===
"OUTCOME_UNKNOWN",this.link.pauseOutbox(o),this.outbox.requeue(e)):(e.maybe&&=o?.title!=="MESSAGE_ID_CONFLICT"&&o?.title!==
ss,o?.detail&&(e.detail=o.detail),this.outbox.end(e,o?.title??""))}};function Gd(s,e){return s.kind==="append"?!!s.expiresAt&&
e?.title==="REDACTED":!!s.restored&&s.kind==="recall"&&(e?.title==="REDACTED"||e?.title==="MESSAGE_NOT_FOUND")}function Vd(s,e,{
append:t,echo:i={}}){let{fan_out:r,timer_seconds:n,expires_at:o,...a}=e,{seq_id:d,server_time:l,digest:c}=t??{},h=Ri({...a,
seq_id:d,server_time:l,digest:c,silent:!!i.silent},i);return m(i.inbox_seq_id)===0?h:{...h,timeline:s,seq_id:i.inbox_seq_id,
digest:i.inbox_digest,server_time:i.inbox_server_time??l,source:{timeline:h.timeline,seq_id:d,digest:c,gone:!1}}}var Kd=900,zs=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.restore=i;this.holes=r;this.resets=n;this.stream=
o}ledger;link;restore;holes;resets;stream;#e=new WeakMap;async#t(e){let t=new Map([[e.complete+1,await Xt(e.id)]]);e.complete>
0&&e.digest&&t.set(e.complete,e.digest);let i=e.intervals.at(-1)?.last;i&&t.set(i,(await this.ledger.get(e,i)).digest);let r=e.
intervals[0]?.first??1/0;for(let d=0,l=e.complete+1;l>r;d=Math.max(1,2*d)){l=Math.max(e.complete-d,r);let c=await this.ledger.
get(e,l);c&&t.set(l,c.digest)}let n=this.#e.get(e),o=n?await this.ledger.read(e,n):[],a=Math.floor(o.length/Kd)+1;for(let[
d,l]of o.entries())(d%a===0||d===o.length-1)&&t.set(u(l),l.digest);return[...t].sort(([d],[l])=>d-l).map(([d,l])=>({seq_id:String(
d),digest:l}))}#i(e,t){let i=m(t.equal_to_seq_id),r=Math.max(1,m(t.timeline?.first_seq_id)),n={first:Math.max(i,r),last:m(
t.differs_at_seq_id)},o=this.#e.get(e),a=n.first!==o?.first||n.last!==o.last,d=Je(e.intervals,{first:Math.max(i+1,r),last:n.
last-1}),l=rn(e,t)&&a&&d.length>0;return this.#e.set(e,l?n:void 0),l}async verify(e){let t=await this.#t(e),{announced:i,
complete:r,turn:n}=e;this.link.ask("verify",{verify:{timeline:e.id,points:t}},async({verify:o,problem:a})=>{if(e.turn!==
n||this.ledger.change(e.id).complete!==r||a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e))return;let d=a?.
title==="TIMELINE_NOT_FOUND";!o&&!d&&a?.title!=="MESSAGE_NOT_FOUND"?e.refused=this.link.failedFor(e,a):(!o||!this.#i(e,o))&&
await this.#s(e,o,d,i)})}async#s(e,t,i,r){if(e.id===this.ledger.inbox&&e.doubt===x.Restored){let n=t?rn(e,t):i,o=m(t?.timeline?.
first_seq_id),a=m(t?.equal_to_seq_id),d=Math.max(a,o>=e.floor?o-1:0);await this.#o(e,a,n?d:e.complete,n)}i?await this.#n(
e,r):t?await this.#r(e,t,r):await this.stream.raiseFloor(e,e.complete+2),e.doubt===x.Restored&&this.restore.rewindTags(e,
m(t?.equal_to_seq_id)),e.doubt=x.NoDoubt,e.lostAfterMillis=void 0,await this.stream.drain(e)}async#r(e,t,i){if(e.fromNow)
return;let r=m(t.timeline?.first_seq_id),n=m(t.timeline?.last_seq_id),o=m(t.equal_to_seq_id);if(o===0&&await this.restore.
keepUnverified(e,r),e.lostAfterMillis=void 0,rn(e,t)){let a=w(e.intervals,e.complete),d=a?a.first-1:e.complete;((e.intervals[0]?.
first??1/0)<=o||e.selections&&o>0)&&(d=o);let c=Math.min(Math.max(o,d),n);this.ledger.stats.differences++,this.ledger.emit(
{kind:"diverged",timeline:e.id,from:e.complete,to:c});let h=await this.restore.lostOperations(e,o,r);await this.resets.rewind(
e,o,c),this.restore.rewindOutbox(e,o),this.restore.repeat(e,h)}else e.doubt===x.Restored&&this.restore.repeat(e,await this.
restore.lostOperations(e,e.complete,r));e.complete>0&&!w(e.intervals,e.complete)&&(e.digest=""),e.doubt===x.Restored&&(this.
holes.unpark(e),await this.resets.refetchRevised(e,e.complete),tt(e),zd(e,o,r),e.read=Math.min(e.read,e.complete),e.readAcked=
e.delivered=0,this.resets.beginAnew(e)),e.announced===i&&(this.holes.unpark(e),e.announced=e.complete),e.announced=Math.
max(e.announced,n),await this.stream.raiseFloor(e,r)}async#n(e,t){e.complete===0&&e.role&&this.ledger.emit({kind:"delete\
d",timeline:e.id,from:0}),await this.resets.vanished(e,t),e.role&&await this.stream.depart(e)}async#o(e,t,i,r){let n=O((await this.
ledger.get(e,i))?.server_time)||+r;for(let o of this.ledger.timelines.values()){let a=o.left&&o.leftAt||1/0;o.doubt!==x.
Restored||this.ledger.isFeed(o.id)||a<=t||(this.ledger.change(o.id).leftAt=void 0,n&&a>i&&(o.lostAfterMillis=Math.min(n,
o.lostAfterMillis??n)))}this.link.relist()}};function rn(s,e){let t=m(e.differs_at_seq_id);return t>0&&t<=s.complete||m(
e.timeline?.last_seq_id)<s.complete}function zd(s,e,t){s.floor=Math.min(s.floor,Math.max(1,t)),s.clearedTo&&s.clearedTo<=
e+1?(s.cleared=s.clearedTo,s.floor=Math.max(s.floor,s.clearedTo),s.hiddenAt===s.clearedTo&&(s.hiding=!0)):s.clearedTo=void 0,
s.hiddenAsked=!1,s.hiding||(s.hiddenAt=void 0)}var Jd=9223372036854,Qd=1024,Yd=100,Js=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.outbox=i;this.dialogs=r}ledger;link;outbox;dialogs;#e=0;#t=!1;outdate(){
this.#e=0}wake(){this.#e<1/0&&this.ledger.wakeAt(Math.max(this.#e,this.ledger.now))}unsentAfter(e,t){let i=this.ledger.timelines.
get(e),r=t.mutedUntilMillis??0;T(!!i&&!i.left&&this.ledger.mayHaveDialog(e),"timeline","must be a conversation that the \
user has"),T(r===0||!!t.muted,"mutedUntilMillis","goes only with muted set to true");let n=!t.notificationLevel||t.muted===
(t.notificationLevel!=="everything");T(n,"notificationLevel","goes only with muted set to true, or to false for everythi\
ng");let o=Number.isInteger(r)&&r>=0&&r<=Jd;T(o,"mutedUntilMillis","must be a whole number, and between 1970 and 2262");
let a=yi(i.unsent,t);if(!$(t.attributes))return a;T(t.attributes[""]===void 0,"attributes","must not have an empty key");
let d=Object.entries(_e(i.dialog,a).attributes??{}).flat();for(let l of[d,Fo(e,a).remove_attributes])for(let c of[...l,l.
join("")])Xe("attributes",c,Qd);return a}replaceMute(e){let t=this.ledger.mutedBy(e);t&&(this.ledger.change(t.id).unsent=
$({...t.unsent,...cs}))}#i(e){if(e.left)return{};let t=$(_e(_e(e.dialog,this.outbox.queuedMute(e)),e.unsent),(i,r)=>!r)??
{};return t.muted&&(t.notificationLevel??="mentions"),!t.mutedUntilMillis||t.timed&&this.#t||(t.mutedUntilMillis>this.ledger.
now?this.#e=Math.min(this.#e,t.mutedUntilMillis):Object.assign(t,cs)),t}reviewMutes(){let e=this.link.up&&this.dialogs.synced;
if(!(this.ledger.now<this.#e&&e===this.#t)){this.#t=e,this.#e=1/0;for(let t of this.ledger.timelines.values())Gr(this.#i(
t),t)||this.ledger.change(t.id)}}settleDialog(e){let{muted:t,mutedUntilMillis:i,notificationLevel:r,pinned:n,markedUnread:o,
attributes:a,direct:d,hiddenBefore:l=0}=this.#i(e);Object.assign(e,{muted:t,mutedUntilMillis:i,notificationLevel:r,pinned:n,
markedUnread:o,direct:d});let c=$(a);JSON.stringify(c)!==JSON.stringify(e.dialogAttributes)&&(e.dialogAttributes=c),e.listed||=
this.ledger.isSynced(e)&&!e.left;let h=Math.max(e.hiddenAt??0,l),b=h>(e.revived??0)&&(h>=q(e)||this.ledger.account.terms);
e.hidden=b&&u(e.newest)<=(e.hiddenTo??0)&&e.unread===0||void 0}mayUpdate(e){return e.unsent?.notificationLevel&&this.link.
awaitsTerms()?!1:this.link.dialogs&&!e.unsettable&&!gt(e)&&!this.outbox.queuedMute(e)}updateDialogs(e){let t=e.slice(0,Yd).
map(o=>[o,o.unsent]),i=$t(e),r=this.link.hasTerms(),n={user:this.ledger.config.user,partial_success:!0,updates:t.map(([o,
a])=>Fo(o.id,a,r))};this.link.ask("ack read",{update_dialogs:n},({update_dialogs:o,problem:a})=>{if(Pe(a))return this.dialogs.
fallBack();if(!o&&j(a))return this.link.pauseOutbox(a);for(let[d,l]of t){let c=a?.title??o?.failed?.find(h=>h.timeline===
d.id)?.error?.reason;this.ledger.change(d.id)!==d||c&&!i(d.id)||(this.#s(d,l,c),!(c||r||!l.notificationLevel)&&(d.dialog=
$({...d.dialog,notificationLevel:void 0}),this.ledger.emit({kind:"refused",timeline:d.id,reason:"UNSUPPORTED"})))}})}#s(e,t,i){
if(i?this.ledger.emit({kind:"refused",timeline:e.id,reason:i}):e.dialog=_e(e.dialog,t),!i&&t.mutedUntilMillis&&this.link.
resync(),i==="PERMISSION_DENIED"){e.unsettable=!0;return}e.unsent=ao(e.unsent,i&&t.attributes?{attributes:t.attributes}:
t)}};function Fo(s,e,t=!1){let i=t&&e.notificationLevel&&vi[e.notificationLevel];return{...i?{notification_level:i}:{muted:e.
muted},timeline:s,pinned:e.pinned,marked_unread:e.markedUnread,muted_until:e.mutedUntilMillis?new Date(e.mutedUntilMillis).
toISOString():void 0,set_attributes:_e({},e).attributes,remove_attributes:Object.keys(e.attributes??{}).filter(r=>!e.attributes[r]).
sort(te)}}var Xd=1024,Zd={quiet:100,age:1e3},el={quiet:500,age:5e3},tl=64,Qs=class{constructor(e){this.ledger=e}ledger;#e=new WeakMap;#t=0;#i=new WeakMap;#s(e){
return this.#e.has(e)||this.#e.set(e,{parked:new Map,since:Ae,lastPush:Ae}),this.#e.get(e)}park(e,t){let i=this.#s(e),r=i.
parked.get(u(t.message));i.lastPush=this.ledger.now,!(r?!r.derived:this.#t>=Xd)&&(i.parked.set(u(t.message),t),r||this.#t++)}takeNext(e){
let t=this.#e.get(e)?.parked,i=t?.get(e.complete+1);return t?.delete(e.complete+1)&&this.#t--,i}settle(e){if(e.announced<=
e.complete&&!this.#e.has(e))return;let t=this.#s(e);e.announced<=e.complete?t.since=Ae:t.since===Ae&&(t.since=t.lastPush=
this.ledger.now)}noteRevised(e,t){this.#i.set(e,(this.#i.get(e)??new Set).add(t))}wasRevised(e,t){return!!this.#i.get(e)?.
has(t)}forgetRevised(e){this.#i.delete(e)}unpark(e,t=1/0){let i=this.#e.get(e)?.parked;for(let r of i?.keys()??[])r<=t&&
i.delete(r)&&this.#t--}missing(e){let t=ps(e),i=e.complete+1;for(let[r,{derived:n}]of[...this.#s(e).parked].sort(([o],[a])=>o-
a))n||(t=A(t,g(i,r-1)),i=r+1);return A(t,g(i,e.announced)).slice(0,tl)}pullAt(e){let{quiet:t,age:i}=e.priority===I.OnScreen?
Zd:el,{lastPush:r,since:n}=this.#s(e);return e.wanted.length>0?Ae:Math.min(r+t,n+i)}};var Ys=class{constructor(e,t,i,r,n,o){this.ledger=e;this.link=t;this.outbox=i;this.audiences=r;this.restore=n;this.holes=
o}ledger;link;outbox;audiences;restore;holes;beginTurn(e){this.link.unfollow(e),e.turn++,Object.assign(e,Ti),e.overtaken=
!0}readmit(e){this.beginTurn(e),e.left&&e.doubt===x.Restored&&(e.returned=!0,e.audience={...e.audience,exists:!0}),e.left&&
!e.hiding&&!this.link.dialogs&&(e.hiddenAt=e.revived=void 0),e.dropped&&(e.floor=1),e.dropped=void 0,e.left=void 0,e.views=
ki(),e.stale=!0,e.unseen=!0}settleLeft(e){this.holes.unpark(e),e.announced=e.complete,e.wanted=[],Object.assign(e,zt),e.
stale=!1;for(let t of this.outbox.operations)t.timeline===e.id&&t.state==="sent"&&this.outbox.remove(t)}forget(e){for(let t of this.
outbox.operations)t.timeline===e.id&&(t.state==="sending"&&(t.state="unknown"),this.outbox.remove(t));this.ledger.drop(e,
g(1)),this.holes.unpark(e),this.link.unfollow(e),e.turn++,this.link.setForgotten(e.id,!!e.dialog?.exists),this.ledger.deleteKey(
Zi(e.id)),this.ledger.deleteKey(hi(e.id)),this.ledger.timelines.delete(e.id),this.ledger.pending.delete(e)}takeHistory({
cluster_id:e="",epoch:t=0}={}){let i=`${e}/${t}`;if(i!==this.ledger.account.history){if(this.ledger.account.history){this.
ledger.emit({kind:"history_changed"});for(let r of this.ledger.timelines.keys()){let n=this.ledger.change(r);n.doubt=x.Restored,
n.dialog&&={...n.dialog,hiddenBefore:0},n.revived=n.hiddenTo=void 0,n.threads&&(n.unsentRead=Math.min(Bt(n),n.read,n.complete)||
void 0),this.holes.unpark(n)}this.audiences.doubtAudiences(),this.outbox.resendSent(),this.ledger.account.restored=!!this.
ledger.account.quit?.length||void 0,(this.ledger.account.restored||this.link.dialogs)&&this.link.relist()}this.ledger.account.
history=i,this.ledger.storeAccount()}}beginAnew(e){e.counted=e.complete,e.uncounted=!0,e.stale=e.id!==this.ledger.inbox,
e.subscribed=e.unackable=!1}async vanished(e,t){e.complete>0&&this.ledger.emit({kind:"deleted",timeline:e.id,from:e.complete}),
e.left&&await this.restore.keepUnverified(e,e.complete+1);let i=e.announced;for(let n of["rewound","hiding","hiddenAt","\
joinedMillis","attributes"])e[n]=void 0;e.clearedTo=e.revived=e.hiddenTo=e.threads=e.mainLine=e.timerSeconds=void 0;let r=e.
doubt===x.Restored&&!e.left?await this.restore.lostOperations(e,0,1):[];await this.rewind(e,0,0),this.restore.rewindOutbox(
e,0),this.restore.repeat(e,r.filter(n=>n.kind==="append"),"TIMELINE_NOT_FOUND"),e.floor=1,e.stale=e.listed=!1,i!==t&&(e.
announced=i)}async refetchRevised(e,t){if(e.id!==this.ledger.inbox)for(let i of await this.ledger.read(e,g(1))){if(i.source||
u(i.revision)<=t)continue;let r=g(u(i),u(i));this.ledger.drop(e,r),e.wanted=A(e.wanted,r)}}async rewind(e,t,i){this.ledger.
drop(e,g(t+1)),await this.refetchRevised(e,t),tt(e),(e.cleared??0)>i+1&&(e.cleared=void 0),(e.hiddenAt??0)>i+1&&(e.hiddenAt=
void 0,e.hiding=void 0),this.holes.unpark(e),e.complete=e.announced=i,e.digest=i===0?await Xt(e.id):(await this.ledger.get(
e,i))?.digest??"";for(let r of["read","readAcked","delivered","consumed"])e[r]=Math.min(e[r],i);e.unsentRead&&=Math.min(
e.unsentRead,i)||void 0,e.floor=Math.min(e.floor,i+1),e.wanted=P(e.wanted,g(i+1)),this.beginAnew(e)}};var il=(s,e)=>s&&e?_t(s)===_t(e):!s&&!e,Xs=class{constructor(e,t,i,r){this.ledger=e;this.link=t;this.timers=i;this.holes=
r}ledger;link;timers;holes;async revise(e,t){let i=t.revises,r=await this.ledger.shown(e,u(i)),n=w(e.intervals,u(i));if(!n&&
this.link.busy.has("pull")&&this.holes.noteRevised(e,u(i)),i.expired&&u(i)>=u(e.newest)&&(e.previewAt=this.ledger.clusterMillis()),
!i.redacted&&(ti(r)||t.withheld||this.ledger.hasRunOut(r))){r&&!r.revision?.redacted&&await this.timers.blank(e,Ri(r,t));
return}let o=i.redacted||!(i.superseded||i.gone||i.compacted);if(!r||!o||m(r.revision?.revision)>m(i.revision))return;let a=m(
r.revision?.revision)===m(i.revision);if(a&&il(r.revision?.time,t.server_time))return;let d=Ri(fe(r,t),t);if(d.revision=
{revision:i.revision,time:t.server_time,seq_id:t.seq_id,redacted:!!i.redacted,original_content_hash:await Ne(r),...i.expired&&
{expired:!0}},!n)return void(e.newest=d);d=await this.ledger.lapsed(d),await this.ledger.put(e,d),!(a||ue(r)&&ue(d))&&this.
ledger.emit({kind:"revised",timeline:e.id,old:r,new:d})}async redactCopies(e,t){let{source:i,revises:r}=t,n=!1;for(let o=u(
t)-1;!n&&o>=(e.intervals[0]?.first??1/0);o-=As)for(let a of await this.ledger.read(e,g(Math.max(1,o-As+1),o)))if(a.source?.
timeline===i?.timeline){if(n||=u(a.source)<=u(r),u(a.revises)===u(r))await this.ledger.put(e,fe(a,{}));else if(u(a.source)===
u(r)&&!a.revision?.redacted){let d=fe(a,{});d.revision={revision:r?.revision,time:t.server_time,seq_id:i?.seq_id,redacted:!0,
original_content_hash:await Ne(a),...r?.expired&&{expired:!0}},await this.ledger.put(e,d),this.ledger.emit({kind:"revise\
d",timeline:e.id,old:a,new:d})}}}};var Zs=class{constructor(e,t,i,r,n,o,a,d){this.ledger=e;this.index=t;this.link=i;this.outbox=r;this.restore=n;this.holes=
o;this.revisions=a;this.resets=d}ledger;index;link;outbox;restore;holes;revisions;resets;#e=!1;head(e,t){e.announced=Math.
max(e.announced,t),e.id===this.ledger.inbox&&this.link.doubtCursors()}async caughtUp(e,t){e.resubscribed=!1,e.fromNow&&(e.
fromNow=!1,e.complete=e.delivered=e.consumed=t,t>0&&(e.digest=""),await this.drain(e)),e.announced=Math.max(e.announced,
t),e.id===this.ledger.inbox&&(this.link.live=!0)}async takePushed({messages:e=[],crowded:t=!1}){this.#e=t;for(let i of e){
let r=this.ledger.known(i.timeline);r&&await this.take(r,{message:i})}this.#e=!1}#t(e){this.link.progress.unreported++,!(!qe(
e)||U(e.sender)===this.ledger.config.user)&&this.link.reportWithin(this.#e?De.crowded:De.awaited)}async take(e,t){let i=u(
t.message);if(!(i<=e.complete)){if(e.announced=Math.max(e.announced,i),i===e.complete+1&&!H(e))return await this.#i(e,t),
this.drain(e);this.holes.park(e,t)}}async drain(e){for(let t;!H(e)&&(t=this.holes.takeNext(e));)await this.#i(e,t);this.
holes.unpark(e,e.complete)}async#i(e,{message:t,derived:i}){if(!(e.digest&&await Ai(e.digest,t))){if(i)return;if(e.digest)
return this.ledger.damaged(e,u(t))}if(!i&&this.ledger.acknowledges(e.id)&&this.#t(t),e.complete=u(t),!this.link.knowsTerms&&
e.timerSeconds!==void 0&&(e.termless=e.complete),e.digest=t.digest??"",await this.ledger.put(e,t),this.ledger.isWithheld(
t))return this.outbox.echo(e,t);if(t=await this.ledger.lapsed(t),co(this.ledger,e,t),await this.index.noteTags(e,t),await this.
outbox.echo(e,t),this.ledger.refersToConversation(t))return this.#s(t);if(Dt(t))return this.revisions.revise(e,t);if(this.
ledger.isParticipation(t))return this.#r(t);t.revises?.redacted&&await this.revisions.redactCopies(e,t),await this.restore.
recallAgain(e,t),this.takeMutes([t]);let r=this.ledger.timelines.get(t.source?.timeline??"");r?.listed&&!r.subscribed&&this.
link.resync(),!t.silent&&!ct(e,t)&&(e.activityMillis=Math.max(e.activityMillis,O(t.server_time))),this.ledger.emit({kind:"\
arrived",timeline:e.id,new:t})}async#s({source:e={},...t}){let i=this.ledger.change(e.timeline),r=!!t.revises?.redacted,
n=Math.max(1,u(e))-1;if(e.gone){if(!i||u(e)<i.floor)return;Re(i,u(e)),i.left||X(i);return}if(!i&&r)return;i??=await this.
ledger.create(e.timeline,n),i.left&&!r&&this.resets.readmit(i),i.refused=!1,await this.placeJoined(i,n);let o={...t,timeline:i.
id,seq_id:e.seq_id,digest:e.digest};if(await this.take(i,{message:o,derived:!0}),!r)return;let a=i.doubt===x.Restored;if(a&&
!i.left)return Re(i,i.complete+1);i.complete>=u(o)&&!a||(await this.ledger.shown(i,u(t.revises)))?.revision?.redacted||await this.
revisions.revise(i,o)}async raiseFloor(e,t){if(t<=e.floor)return;await this.restore.keepUnverified(e,t),this.ledger.emit(
{kind:"trimmed",timeline:e.id,from:e.floor,to:t});let i=g(1,t-1);this.ledger.drop(e,i),Ze(e,r=>P(r.gaps,i)),e.floor=t,e.
wanted=P(e.wanted,i),e.uncounted=e.overtaken=!0,e.complete<i.last&&(e.id===this.ledger.inbox&&!e.fromNow&&this.link.setMissed(
!0),e.complete=i.last,e.announced=Math.max(e.announced,i.last),e.digest="",this.outbox.forgetSent(e),await this.drain(e))}async fill(e,t,i){
let r=[];for(let[n,o]of t.entries()){let a=u(o);if(n>0&&(i=u(t[n-1])===a-1?t[n-1].digest:""),!(H(e)||!w(e.wanted,a)||w(e.
intervals,a)||this.holes.wasRevised(e,a))){if(!await this.ledger.fitsBetween(e,o,i)){this.ledger.damaged(e,a);break}await this.
ledger.put(e,o),a===e.complete&&(e.digest=o.digest??""),this.outbox.anchor(e,o),r=A(r,g(a,a))}}for(let n of r)this.ledger.
emit({kind:"loaded",timeline:e.id,from:n.first,to:n.last})}async#r(e){let{timeline:t="",event:i,lifetime:r}=e.attributes??
{};if(!io(t)||this.ledger.isFeed(t))return;this.link.resync();let n=this.ledger.change(t);if(i==="joined"||i==="changed")
i==="joined"&&this.ledger.setQuit(t,!1),await this.#o(i,e,n);else if(i==="removed"){if(n?.left||this.ledger.emit({kind:"\
left",timeline:t}),!n)return;await this.depart(n),n.leftAt=u(e),po(n,e.attributes),(r||this.ledger.account.terms)&&zr(n,
r),await this.#n(n,e)}else if(i==="retention")n?.left&&zr(n,r);else if(i==="cleared")n&&await this.#n(n,e);else if(i==="\
deleted"){if((!n||n.complete===0&&!n.left)&&this.ledger.emit({kind:"deleted",timeline:t,from:0}),!n)return;await this.resets.
vanished(n,n.announced),await this.depart(n)}}async#n(e,{attributes:t={}}){let i=Pi(t.hidden_before_seq_id);i>(e.hiddenAt??
0)&&(e.hiddenAt=i),await this.raiseFloor(e,Math.max(i,Pi(t.floor_seq_id)))}async#o(e,t,i){let{timeline:r="",role:n,first_seq_id:o}=t.
attributes??{},a=Math.max(1,Pi(o));i||(i=await this.ledger.create(r,a-1),i.floor=a,i.joinedMillis=O(t.server_time)),this.
resets.readmit(i),i.role=n,i.listed=!0,i.returned=!1,this.ledger.emit({kind:e,timeline:r,role:i.role,to:a}),await this.raiseFloor(
i,a)}async placeJoined(e,t){e.joinedMillis&&(e.joinedMillis=void 0,await this.#a(e,t))}async depart(e){e.doubt===x.Suspected&&
(e.doubt=x.NoDoubt),e.joinedMillis=void 0,await this.drain(e),this.resets.beginTurn(e),e.left=!0,e.leftAt=void 0,e.listed=
!1,e.role=void 0,e.rewound=void 0,!this.link.hasTerms()&&!this.link.awaitsTerms()&&(e.cleared=e.hiding=e.clearedTo=void 0),
e.threads&&={...e.threads,...lo},e.unsentFollows=void 0,e.unsent=void 0,e.audience=void 0,(this.ledger.account.missed||e.
doubt===x.Restored)&&Re(e,e.complete+1)}async takeRole(e,t){let i=ys(t.preview?.role);if(i===e.role)return;if(!i)return void await this.
concludeRemoval(e);Object.assign(e,Ht);let r=e.role?"changed":"joined";e.role=i,(this.ledger.account.missed||e.returned)&&
this.ledger.emit({kind:r,timeline:e.id,role:i,to:m(t.first_seq_id)}),e.returned=!1}async concludeRemoval(e){if(!e.unaccounted)
return!1;this.ledger.emit({kind:"left",timeline:e.id});let{rewound:t,cleared:i,hiding:r,unsent:n}=e;return await this.depart(
e),Object.assign(e,{rewound:t,cleared:i,hiding:r,unsent:n}),!0}async skip(e){this.ledger.emit({kind:"skipped",timeline:e.
id,from:e.complete+1,to:e.announced}),e.id===this.ledger.inbox?this.link.setMissed(!0):(this.ledger.drop(e,g(1)),ms(e),e.
stale||=e.counted<e.announced,e.previewed<e.announced&&tt(e)),e.turn++,e.wanted=[],this.link.unfollow(e),await this.#a(e,
e.announced)}async#a(e,t){t>e.complete&&(e.complete=t,e.delivered=t,e.consumed=t,e.announced=Math.max(e.announced,t),e.counted=
Math.max(e.counted,t),e.digest="",this.outbox.forgetSent(e)),await this.drain(e)}async dropUnreached(e){let t=(e.unreached??
0)>e.complete;e.left&&t&&gs(e)&&(e.dropped=!0,await this.raiseFloor(e,Math.max(e.complete,u(e.newest))+1)),(e.left||!t)&&
(e.unreached=void 0)}takeMutes(e){if(!this.link.dialogs)for(let[t,i]of new Map(e.map(r=>[this.ledger.mutedBy(r),r])))t&&
Ft(i).muted!==!!t.dialog?.muted&&(this.ledger.change(t.id).dialog=_e(t.dialog,Ft(i)))}};var sl=200,nn=100,er=class{constructor(e,t,i,r,n){this.ledger=e;this.index=t;this.link=i;this.outbox=r;this.stream=n}ledger;index;link;outbox;stream;pullPages(e){
if(!this.link.hasTags()||this.ledger.isFeed(e.id))for(let t of e.views.pages.splice(0))Vt(e,t)}askViews(e){for(let t of e){
let{pages:[i],countAt:r}=t.views;if(i)return this.#t(t,i);if(this.ledger.now>=r)return this.#s(t);this.ledger.wakeAt(r)}}#e(e,t,i){
let{turn:r,complete:n}=e;this.link.ask("select",t,async o=>{let a=o.problem,d=m((o.read?.timeline??o.count_tags)?.last_seq_id);
e.turn!==r||H(this.ledger.change(e.id))||a?.title==="PERMISSION_DENIED"&&await this.stream.concludeRemoval(e)||(Pe(a)?this.
link.tagsAt=this.ledger.now+6e4:(a?a.title==="TIMELINE_NOT_FOUND":d<n)?X(e):a?e.refused=this.link.failedFor(e,a):await i(
o))})}#t(e,t){let i={timeline:e.id,reader:this.ledger.config.user,before_seq_id:String(t.last+1),limit:Math.min(t.last+1-
t.first,Zr),with_summaries:!0,with_previous_digests:!0,without_reactions:!t.tag,without_replies:t.withoutReplies,tags:t.
tag?[t.tag]:[],without_expired:this.link.hasTerms()||void 0};e.views.unrevised=[g(1,t.last)],e.views.replied=[],e.views.
asking=ge(e.views.unrevised),this.ledger.stats.pulls++,this.#e(e,{read:i},r=>(e.views.pages=[],this.#i(e,t,r.read??{})))}async#i(e,t,i){
let{timeline:r,messages:n=[]}=i;await this.stream.raiseFloor(e,Math.max(m(r?.first_seq_id),m(i.floor_seq_id)));let o=P(e.
views.unrevised,g(1,Math.max(e.floor-1,m(i.next_seq_id)))),a=[];for(let[l,c]of n.entries()){let h=u(c),b=i.previous_digests?.[l];
if(w(o,h)&&!w(e.intervals,h)){if(!b||!await this.ledger.fitsBetween(e,c,b)){this.ledger.damaged(e,h);break}await this.ledger.
put(e,c),this.outbox.anchor(e,c),a=A(a,L(h)),h===e.complete&&(e.digest=c.digest??"")}o=P(o,L(h))}for(let l of a)this.ledger.
emit({kind:"loaded",timeline:e.id,from:l.first,to:l.last});if(H(e))return;m(r?.last_seq_id)===e.complete&&(e.digest||=r?.
digest??""),o=e.views.replied.reduce(P,o);let d=ce(e,t);o.length>0&&this.index.storeSelection(e,{...d,gaps:o.reduce(A,d.
gaps)}),await this.index.takeSummaries(e,n.map(u),i.summaries??[],m(r?.last_seq_id))}#s(e){let{wished:t}=e.views,i=[...t.
tags].slice(0,nn),r=[];for(let o of t.summaries)for(let a=o.first;a<=o.last&&r.length<nn;a++)r.push(a);r.length<nn&&(e.views.
countAt=this.ledger.now+sl),e.views.asking=ge(t.summaries,i);let n={timeline:e.id,reader:this.ledger.config.user,tags:i,
seq_ids:r.map(String)};this.#e(e,{count_tags:n},async({count_tags:o={}})=>{await this.index.takeSummaries(e,r,o.summaries??
[],m(o.last_seq_id));for(let a of o.counts??[])this.index.storeSelection(e,{...ce(e,a),count:Di(a)}),e.views.wished.tags.
delete(a.tag);for(let a of e.views.asking.tags)e.views.fresh.tags.add(a)})}};var Uo=256,tr=class{constructor(e,t,i,r,n){this.ledger=e;this.index=t;this.link=i;this.blocks=r;this.outbox=n}ledger;index;link;blocks;outbox;async viewOf(e,t){
let[i,r]=await this.windowOf(e,t),n=await this.#e(e,t,i);return!r&&!us(n)?[i]:[i,()=>{let{wished:a}=e.views;r&&this.ledger.
change(e.id).views.pages.push(r),a.summaries=n.summaries.reduce(A,a.summaries);for(let d of n.tags)a.tags.add(d);this.ledger.
pending.add(e)}]}async windowOf(e,t){let i=this.link.hasTags()&&!e.left&&!e.refused&&!this.ledger.isFeed(e.id),r=Math.max(
q(e),ve(t.tag)+1),n=g(r,Math.min(t.last||e.complete,e.complete)),o=await this.index.readBack(e,t,n,Math.max(0,t.count),t.
tag&&i?Uo:1/0),a=rl(e,o.void),{messages:d,next:l,lacks:c,passed:h,uncounted:b}=o,v=c>0&&l>=r&&!e.left,E=Math.max(c,this.
link.hasTags()?b:h),R=v?Math.max(r,l+1-E):l+1,V=this.outbox.operations.filter(ne=>ne.timeline===e.id&&Ki(t,ne)),K=d.filter(
ne=>this.blocks.has(ne.sender)).map(u),Z={timeline:e.saved,messages:d,pending:V.map(ne=>({...ne})),loading:v,older:R>r&&
(!e.left||!!w(e.intervals,R-1)),...K.length>0&&{blocked:K}},W={...t,...v?g(R,l):g(Math.max(r,a-Uo),a)},he=v||a>0&&i&&this.
link.hasTerms(),z=!!e.withheld.until&&this.ledger.isFeed(e.id);return he&&!z&&!nl(e,W)?[Z,W]:[Z]}async#e(e,{tag:t,last:i},r){
if(this.ledger.isFeed(e.id)||e.complete===0)return ge();let{fresh:n,wished:o}=e.views,a=await this.#t(e,r,!!t);if(t&&(r.
tagged=await this.index.shownCount(e,t,ce(e,{tag:t}).count),!i&&!r.loading&&!r.older&&(r.tagged.count=r.messages.filter(
l=>!l.revision?.redacted).length)),e.left)return ge();let d=t&&!n.tags.has(t)?[t]:[];return r.counting=a.length+d.length>
0,ge(a.filter(l=>!Br(o.summaries,l)),d.filter(l=>!o.tags.has(l)))}async#t(e,t,i){let r=t.messages.map(u),n=i||r.length===
0?r.map(L):[g(r[0],r.at(-1))],o=new Map;for(let l of n)for(let c of await this.index.readSummaries(e,l))o.set(c.seq,c);for(let l of this.
outbox.operations){let c=l.timeline===e.id&&!l.reason&&!l.adrift&&B(l);if(!c)continue;let h=o.get(c.target)??Es(c.target);
o.set(h.seq,h),(l.state!=="sent"||l.seqId>h.at)&&en(h,c)}let{fresh:a}=e.views,d=[];t.summaries={};for(let l of t.messages){
let{seq:c,replies:h,reactions:b,following:v}=o.get(u(l))??Es(u(l));w(a.summaries,c)&&(h.count===0&&!e.threads||w(a.replies,
c))||(d=A(d,L(c)));let R=l.revision?.redacted?[]:b,V=e.threads&&!e.left&&(pt(e,c)??v);R.length+h.count===0&&!V||(t.summaries[c]=
{reactions:R,replies:await this.index.shownCount(e,ae(c),h)},V&&(t.summaries[c].following=!0))}return d}};function rl(s,e){
let t=s.unsummed?.reduce(P,e)??e;return s.views.void=t.reduce(A,s.views.void),t.reduce(P,e).at(-1)?.last??0}function nl(s,e){
return s.views.pages.some(t=>ut(t,e)&&t.first===e.first&&t.last===e.last)?!0:!w(s.intervals,e.last)&&Br(s.wanted.reduce(
A,s.intervals),e)}function No(s){let e=new Cs(s),t=new js(s),i=new ls(s,t),r=new Ns(s),n=new Hs(s,t,r),o=new Ks(s,t,r,n),a=new Vs(s,r),d=new Rs(
s,e),l=new Ps(s,r,d),c=new Qs(s),h=new Xs(s,t,d,c),b=new Ys(s,t,r,n,a,c),v=new Zs(s,e,t,r,a,c,h,b),E=new Ls(s,t),R=new Ds(
s,t,c,b,v),V=new zs(s,t,a,c,b,v),K=new Is(s,t,v),Z=new Fs(s,t,K),W=new Us(s,e,t),he=new ws(s,e,t,r),z=new xs(s,t,r,a,b,v,
K),ne=new Ms(s,t,b,v,K,z),Le=new Ts(s,t,b,z,ne),at=new Js(s,t,r,Le),He=new er(s,e,t,r,v),xt=new tr(s,e,t,i,r);return{ledger:s,
link:t,outbox:r,audiences:n,sender:o,expiry:l,holes:c,resets:b,stream:v,subscriptions:E,pulls:R,repair:V,marks:K,reports:Z,
tagMarks:W,cursors:z,fallback:ne,dialogs:Le,settings:at,pages:He,views:xt,blocks:i,threads:he}}var Ei="tidemark.salt",ol=/^[A-Za-z0-9_-]{22}$/;function ke(s){if(!ol.test(s.attributes?.[Ei]??""))return s;let e={...s.
attributes};return delete e[Ei],{...s,attributes:e}}function Bo(s){return s.kind==="arrived"?{...s,new:ke(s.new)}:s.kind===
"revised"?{...s,old:ke(s.old),new:ke(s.new)}:"operation"in s?{...s,operation:ke(s.operation)}:s}var Ho=16,al=4096,$o=s=>Oe(s).replace(/\+/g,"-").replace(/\//g,"_").replace(/=/g,"");async function Wo(s,e){if(e.kind===
"recall"||e.attributes?.[Ei]!==void 0)return e;s.account.saltKey||(s.account.saltKey=$o(Vi(Ho)),s.storeAccount());let t=await St(
ee(`${s.account.saltKey}
${e.timeline}
${e.id}`)),i={...e.attributes,[Ei]:$o(t.subarray(0,Ho))};return ee(Object.entries(i).flat().join("")).length>al?e:{...e,
attributes:i}}var dl=32;function Go(s){let e=new Map;for(let t of[...s.ledger.pending].sort((i,r)=>r.priority-i.priority||te(i.id,r.id))){
let i=!1,r=(l,c)=>{!c||t.refused||t.left&&l!=="clear"||(i=!0,e.has(l)||e.set(l,[]),e.get(l).push(t))};s.pages.pullPages(
t);let n=t.doubt===x.NoDoubt;r("verify",!n);let o=ho(s.ledger,t);r(s.subscriptions.opens(t)?"open":"subscribe",n&&!o&&s.
subscriptions.lacks(t)),r("unsubscribe",t.priority===I.Background&&t.subscribed);let a=n&&(o||t.stale&&!gt(t)||!!t.joinedMillis);
i||=a,r("count",a&&(!t.joinedMillis||s.link.hasWholeInbox())),r("pull",!H(t)&&(t.announced>t.complete||ps(t).length>0)),
r(s.link.v2?"report":"ack stored",s.marks.owesStored(t)||s.reports.carriesRead(t)),i||=s.marks.holdsRead(t);let d=s.marks.
clearsByUpdate(t);r("ack read",n&&!d&&gt(t)&&!s.reports.carriesRead(t)&&!s.marks.holdsRead(t)),r("hide",n&&!d&&!t.unackable&&
!!t.hiding&&!t.cleared),i||=!!t.unsent,r("update",n&&!!t.unsent&&s.settings.mayUpdate(t)),r("ask hidden",!s.link.dialogs&&
!H(t)&&!t.stale&&To(t,s.cursors.hasPreviews())),r("audience",n&&s.audiences.needsAudience(t)),r("select",s.link.knowsTags&&
!H(t)&&(t.views.pages.length>0||us(t.views.wished))),r("mark tags",s.link.knowsTags&&n&&!!t.unsentTags&&!t.unsettable),i||=
!!t.unsentFollows,r("follow",n&&!!t.unsentFollows&&s.threads.maySendFollows(t)),r("list threads",n&&!!t.threads?.partial),
r("clear",d&&!t.unackable&&(n||!!t.left)),i||s.ledger.pending.delete(t)}return e}async function Vo(s){if(s.ledger.now<s.
link.pausedUntil)return s.ledger.wakeAt(s.link.pausedUntil);if(!s.link.greeted||s.dialogs.mayBeFlooded()){s.link.busy.has(
"count")||s.dialogs.greet();return}let e=Go(s),t=(r,n,o=r)=>e.has(o)&&!s.link.busy.has(r)&&n(e.get(o));t("subscribe",r=>s.
subscriptions.subscribe(r)),s.subscriptions.open(e.get("open"),e.get("unsubscribe"))&&(e.delete("unsubscribe"),s.link.hasTags()&&
t("select",r=>s.pages.askViews(r))),s.link.busy.has("unsubscribe")||s.subscriptions.unsubscribe(e.get("unsubscribe")?.[0]),
t("count",r=>s.cursors.askCursors(r)),await t("verify",r=>s.repair.verify(r.find(n=>n.id===s.ledger.inbox)??r[0])),t("pu\
ll",r=>s.pulls.pull(r));let i=s.ledger.now>=s.link.outboxPausedUntil;s.blocks.request(i),s.sender.sendOutbox(),t("audien\
ce",([r])=>s.audiences.askAudience(r)),t("ack read",r=>s.marks.ack("ack read",r)),t("ack read",r=>s.marks.ack("hide",r),
"hide"),i&&t("ack read",r=>s.settings.updateDialogs(r),"update"),s.link.hasTags()?(i&&t("ack read",([r])=>s.tagMarks.sendTagMarks(
r),"mark tags"),i&&s.link.hasTerms()&&(t("ack read",([r])=>s.threads.sendFollows(r),"follow"),s.ledger.account.token&&t(
"ack read",([r])=>s.marks.sendClear(r),"clear")),t("select",r=>s.pages.askViews(r))):(e.has("select")||e.has("mark tags"))&&
s.ledger.wakeAt(s.link.tagsAt),t("count",r=>s.fallback.askHidden(r.slice(0,Si)),"ask hidden"),t("ack stored",r=>s.marks.
isAckDue()&&s.marks.ack("ack stored",r)),s.link.live&&!s.link.busy.has("count")&&s.dialogs.mayList()&&s.dialogs.list(),s.
link.hasTerms()&&t("count",([r])=>s.threads.listThreads(r),"list threads"),s.link.v2&&s.reports.report(e.get("report"))}
function Ko(s){if(s.dialogs.greet(),!s.ledger.out.frames[0].sync_dialogs&&s.ledger.account.history)return;let e=Go(s),t=e.
get("subscribe")?.filter(i=>i.fromNow||!Jt(s.ledger,i));t?.length&&s.subscriptions.subscribe(t.slice(0,dl)),s.subscriptions.
open(e.get("open")),s.pages.askViews(e.get("select")??[])}var on=(s,e)=>Object.prototype.toString.call(e)===`[object ${s}]`,ji=s=>typeof s=="string",an=s=>typeof s=="function",we=[
"a string",ji],vt=["true or false",s=>typeof s=="boolean"],xe=["a number, and not negative",s=>typeof s=="number"&&s>=0],
ir=["a function",an],zo={type:we,payload:["a string or a Uint8Array",s=>ji(s)||on("Uint8Array",s)],attributes:["a plain \
object of strings",s=>on("Object",s)&&Object.values(s).every(ji)],silent:vt,timerSeconds:xe,tags:["an array of strings",
s=>Array.isArray(s)&&s.every(ji)]},Jo={...zo,kind:we,timeline:we,id:we,target:xe,clientTime:we,expectedRevision:xe},ll={
muted:vt,mutedUntilMillis:xe,pinned:vt,markedUnread:vt,attributes:zo.attributes,notificationLevel:[gi.join(" or "),s=>gi.
includes(s)]},cl={tag:we,withoutReplies:vt,last:xe,count:xe},ul={first:xe,last:xe},Qo={user:we,device:we,conversations:we,
maxAttempts:xe,maxAgeMillis:xe,maxBehind:xe,migrations:["an array of functions",s=>Array.isArray(s)&&s.every(an)],overwritingEdits:vt,
withoutPushes:vt,dial:ir,token:ir,appVersion:we,onEvent:ir};function yt(s,e,t,i=[]){T(on("Object",e),s,"must be an objec\
t");let r=e,n=Object.keys(t);for(let o of Object.keys(r))T(n.includes(o),o,`is no field of ${s}, which has ${n.join(", ")}`);
for(let[o,[a,d]]of Object.entries(t)){let l=r[o]===void 0||r[o]===null;T(l?!i.includes(o):d(r[o]),o,"must be "+a)}}var sr=s=>yt(
"the content",s,Jo);function Yo(s){yt("the submission",s,Jo,["kind","timeline"])}function Ii(s,e){yt("the update",s,ll,e)}
function Xo(s){if(yt("the view",s,cl,["count"]),G("last",s.last??0),G("count",s.count),!s.tag)return;ft("tag",[s.tag]);let e=!At(
s.tag)&&!s.withoutReplies;T(e,"tag","must not be that of a reaction, or go with withoutReplies")}var dn=s=>yt("the inter\
val",s,ul,["first","last"]);function Zo(s){yt("the options",s,{...Qo,store:["a Store",t=>["scan","commit"].every(i=>an(Object(
t)[i]))]},["user","device","dial","store"])}function ea(s){yt("the options",s,{...Qo,name:we,store:ir},["user","device",
"dial"])}function ln(s,e){T(Array.isArray(e)&&e.every(ji),s,"must be an array of strings")}var rr=class s{failed;#e;constructor(e){this.#e=e}static async open(e,t){so(t);let i=await Zn(e,`${t.user}#${t.device}`,
t.migrations??[]),r=No(new Ss(t,e,i));return await r.ledger.load(),await r.outbox.load(),await r.blocks.load(),new s(r)}get inbox(){
return this.#e.ledger.inbox}isFeed(e){return this.#e.ledger.isFeed(e)}isMessage(e){return this.#e.ledger.isMessage(e)}stats(){
return{...this.#e.ledger.stats}}timeline(e){return this.#e.ledger.timelines.get(e)?.saved}timelines(){return Array.from(
this.#e.ledger.timelines.values(),t=>t.saved).sort((t,i)=>+!t.pinned-+!i.pinned||i.activityMillis-t.activityMillis||te(t.
id,i.id))}blocks(){return this.#e.blocks.users()}outbox(){return this.#e.outbox.operations.map(e=>({...e}))}messages(e,t=g(
1)){let i=this.#e.ledger.timelines.get(e);return this.#s(async()=>i?this.#e.ledger.read(i,t):[])}async window(e,t,i){let r=this.#e.
ledger.timelines.get(e)??Gt(pe(e),pe(e)),[n,o]=await this.#s(()=>this.#e.views.windowOf(r,{last:t,count:i}));return o?[n,
g(o.first,o.last)]:[n]}async view(e,t,i){let r=this.#e.ledger.timelines.get(t)??Gt(pe(t),pe(t)),[n,o]=await this.#s(()=>this.#e.
views.viewOf(r,i));return[n,o&&await this.#r(e,o)]}setClockOffset(e,t){return this.#r(e,i=>i.expiry.setClockOffset(t))}clockWasSetBack(e){
this.#e.ledger.setBack=e}mayHaveExpired(e){return this.#e.expiry.isDue(e)}tick(e){return this.#r(e,()=>{})}connected(e){
return this.welcomed(e,{})}welcomed(e,t){return this.#r(e,i=>ta(i,t,!1))}hello(e){let t=this.#e.link.v2&&!this.#e.link.answered,
i={knows_dialogs:!0,knows_tags:!0,knows_withheld:!0,knows_terms:!0};return this.#r(e,r=>ta(r,i,!0),r=>{Ko(r),t||r.sender.
sendWithHello()})}flush(e,t){return this.#r(e,i=>i.reports.flush(t))}awaitsConfirmation(){return this.#e.reports.awaitsConfirmation()}disconnected(e){
return this.#r(e,ia)}receive(e,...t){return this.#r(e,async i=>{if(i.link.up)for(let r of t)await(m(r.id)===0?fl(i,r):hl(
i,r))})}async follow(e,t,i){as(t);let r=Object.values(I).includes(i)&&t!==this.inbox;return T(r,"priority","must be 0 to\
 2, and not be given for the inbox"),this.#r(e,async n=>{let o=n.ledger.change(t)??await n.ledger.create(t,0);i===I.OnScreen&&
o.priority!==i&&!n.ledger.isSynced(o)&&(o.stale=!0,o.unseen=!0),o.probed&&=o.priority>I.Background||n.ledger.isSynced(o),
o.priority=i,o.refused=o.unfollowable=!1})}async load(e,t,{first:i,last:r}){return G("first",i),G("last",r),this.#t(e,t,
n=>Vt(n,g(i,r)))}async markRead(e,t,i){return G("seq",i),this.#t(e,t,r=>this.#e.marks.markRead(r,i))}async markMainRead(e,t,i){
return G("seq",i),this.#t(e,t,r=>this.#e.marks.markMainRead(r,i))}async setFollowing(e,t,i,r){let n=this.timeline(t);return T(
!!n?.threads&&!n.left,"timeline","must be a conversation of the user with collapsed threads"),G("root",i),T(i>0&&i<=n.announced,
"root","must be the SeqId of a message"),this.#t(e,t,o=>Jr(o,i,r))}async setBlocked(e,t,i){return this.#e.blocks.check(t,
i),this.#r(e,r=>r.blocks.set(t,i))}async markTagRead(e,t,i,r){return ft("tag",[i]),G("seq",r),this.#r(e,n=>n.tagMarks.markTagRead(
t,i,r))}async markUnread(e,t,i){return G("seq",i),T(i>0,"seq","must be the SeqId of the first message that is unread aga\
in"),this.#t(e,t,r=>Ro(r,i))}async updateDialog(e,t,i){Ii(i);let r=this.#e.settings.unsentAfter(t,i);return this.#t(e,t,
n=>{n.unsent=r})}clear(e,t){return this.#i(e,t,i=>this.#e.marks.clear(i,!1))}hide(e,t){return this.#i(e,t,i=>this.#e.marks.
clear(i,!0))}forget(e,t){return this.#i(e,t,i=>this.#e.resets.forget(i))}markConsumed(e,t,i,r){return this.#t(e,t,n=>{n.
consumed===i&&(n.consumed=Math.min(r,n.complete))})}async submit(e,t,{salted:i=!1}={}){if(ro(t),this.#e.outbox.operation(
t.timeline,t.id))throw new _("MESSAGE_ID_CONFLICT",`the outbox has ${JSON.stringify(t.id)} already`);return this.#r(e,async r=>{
let n=r.ledger.timelines.get(t.timeline)??await r.ledger.create(t.timeline,0);r.settings.replaceMute(t);let o=t.kind==="\
append"?S(t):0;pt(n,o)===!1&&Jr(r.ledger.change(n.id),o,!0);let a=await r.outbox.prepare(n,t);r.outbox.enqueue(i&&t.kind!==
"leave"?await Wo(r.ledger,a):a)})}retry(e,t,i){return this.#r(e,r=>r.outbox.retry(t,i))}discard(e,t,i){return this.#r(e,
r=>{let n=r.outbox.operation(t,i);n&&n.state!=="sending"&&r.outbox.remove(n)})}#t(e,t,i){return this.#r(e,r=>{let n=r.ledger.
change(t);return n&&i(n)})}async#i(e,t,i){return T(!this.isFeed(t),"timeline","must not be one that the device always fo\
llows"),this.#t(e,t,i)}async#s(e){if(this.failed)throw this.failed;try{return await e()}catch(t){throw this.failed=de(t,
"STORE")}}#r(e,t,i=Vo){let r=this.#e;return this.#s(async()=>{r.ledger.begin(e),await t(r),await r.expiry.reviewLifetimes(),
r.outbox.takeMuteChange()&&r.settings.outdate(),r.settings.reviewMutes();for(let n of[...r.ledger.touched].sort((o,a)=>te(
o.id,a.id)))await ml(r,n);return r.outbox.expire(),r.outbox.takeMuteChange()&&r.settings.outdate(),r.settings.wake(),r.link.
up&&await i(r),r.link.fence(),r.ledger.commit()})}};async function cn(s,e,t){s.ledger.timelines.has(e)||((await s.ledger.
create(e,0)).fromNow=t),s.ledger.timelines.get(e).priority===I.Background&&(s.ledger.change(e).priority=I.Followed)}async function ml(s,e){
if(s.ledger.out.changed.push(e.id),!s.ledger.timelines.has(e.id))return;!e.left&&Oi(s.ledger,e,e.announced)&&await s.stream.
skip(e),await s.stream.dropUnreached(e),s.ledger.storePreview(e),e.floor!==e.saved?.floor&&et(e),await mo(s.ledger,e),await s.
threads.settleThreads(e),e.newestBlocked=s.blocks.has(e.newest?.sender)||void 0,e.left&&s.resets.settleLeft(e),e.stale&&=
!s.ledger.isFeed(e.id),!e.saved&&s.ledger.account.forgotten?.includes(e.id)&&(s.link.setForgotten(e.id,!1),s.link.relist()),
s.settings.settleDialog(e);let t=e.saved?.unread??0;e.unread!==t&&s.ledger.emit({kind:"unread",timeline:e.id,from:t,to:e.
unread}),s.holes.settle(e),s.ledger.save(e),s.ledger.pending.add(e)}async function ta(s,e,t){ia(s),s.link.connect(e,t),s.
subscriptions.reset(),s.marks.reset(),s.reports.reset(),await cn(s,s.ledger.inbox,!0),s.ledger.config.withoutPushes||(await cn(
s,s.ledger.deviceInbox,!1),await cn(s,Wt,!0));for(let i of s.ledger.timelines.values())Object.assign(i,Ti),s.holes.forgetRevised(
i),s.ledger.pending.add(i);s.dialogs.beginListing()}function ia(s){s.link.up=!1,s.audiences.disconnect(),s.outbox.disconnect()}
async function hl(s,e){await s.link.takeAnswer(e);let t=s.sender.takeEchoed();t&&await s.stream.takePushed({messages:[t]})}
async function fl(s,e){let t=e.head??e.caught_up??e.trimmed;if(e.messages)await s.stream.takePushed(e.messages);else if(e.
confirmed)s.reports.takeConfirmation(m(e.confirmed));else if(e.report_failed)s.reports.takeFailure(e.report_failed);else if(t){
let i=s.ledger.known(t.timeline);if(!i)return;e.head?s.stream.head(i,u(t)):e.caught_up?await s.stream.caughtUp(i,u(t)):await s.
stream.raiseFloor(i,u(t))}else if(e.ended){let i=s.ledger.known(e.ended.metadata?.timeline);i&&s.subscriptions.ended(i,e.
ended)}else if(e.receipt)await s.marks.takeReceipt(e);else if(e.receipts)for(let i of e.receipts.receipts??[])await s.marks.
takeReceipt({receipt:i});else e.dialogs_changed?s.dialogs.takeDialogsChanged(e.dialogs_changed):(e.signal?!s.blocks.has(
e.signal.sender):e.presence)&&s.ledger.emit({kind:"news",frame:e})}var pl=s=>s.unread>0||s.markedUnread&&!s.hidden;function kt(s){let e=s.filter(n=>n.listed&&pl(n)&&os(n.id)),t=e.filter(n=>!n.
muted),i=n=>n.reduce((o,a)=>o+a.unread,0),r={unread:i(e),badge:i(t),unreadDialogs:e.length,badgeDialogs:t.length};for(let{
unreadMentions:n,muted:o}of e)n&&(r.mentions=(r.mentions??0)+n,o&&(r.mutedMentions=(r.mutedMentions??0)+n));return r}var gl=256,bl=256,vl=1e3,ri=class s{constructor(e,t){this.options=e;this.#e=t,this.#t=new Qi(e,{connected:i=>this.#h((r,n)=>(this.#a=
i,i.upgraded?r.hello(n):r.welcomed(n,i.welcome))).then(()=>this.#c.flush(),st),frame:i=>this.#j(i),disconnected:()=>{this.#d=
void 0,this.#m?.(),this.#k((i,r)=>i.disconnected(r))},statusChanged:()=>this.#_(),suspending:()=>this.#k((i,r)=>i.flush(
r,!0))}),this.#k((i,r)=>i.tick(r))}options;#e;#t;#i=new Set;#s=new Map;#r=new Set;#n=Promise.resolve();#o;#a;#d;#l;#c=new Yi;#u;#m;#v=!1;#f=0;#b=0;static async open(e){
await Wn();let t=await rr.open(e.store,e).catch(i=>Promise.reject(de(i,"STORE")));return new s(e,t)}get clockOffset(){return this.#t.
status.clockOffset}#w={submit:e=>this.#h((t,i)=>t.submit(i,e,{salted:!0})),submitTimed:e=>this.#w.submit(e),retry:(e,t)=>this.#h(
(i,r)=>i.retry(r,e,t)),discard:(e,t)=>this.#h((i,r)=>i.discard(r,e,t)),follow:(e,t)=>this.#h((i,r)=>i.follow(r,e,t)),load:(e,t)=>this.#h(
(i,r)=>i.load(r,e,t)),markRead:(e,t)=>this.#h((i,r)=>i.markRead(r,e,t)),markMainRead:(e,t)=>this.#h((i,r)=>i.markMainRead(
r,e,t)),setFollowing:(e,t,i)=>this.#h((r,n)=>r.setFollowing(n,e,t,i)),setBlocked:(e,t)=>this.#h((i,r)=>i.setBlocked(r,e,
t)),markUnread:(e,t)=>this.#h((i,r)=>i.markUnread(r,e,t)),markTagRead:(e,t,i)=>this.#h((r,n)=>r.markTagRead(n,e,t,i)),clear:e=>this.#h(
(t,i)=>t.clear(i,e)),hide:e=>this.#h((t,i)=>t.hide(i,e)),updateDialog:(e,t)=>this.#h((i,r)=>i.updateDialog(r,e,t)),forget:e=>(this.#S(),
this.#h((t,i)=>t.forget(i,e))),watch:async(e,t)=>this.#t.watch({presence:e,receipts:t}),call:(e,t)=>t&&this.#p?this.#O(e):
this.#x(e),setOnline:async e=>e?this.#t.setOnline(!0):this.#g(()=>this.#t.setOnline(!1)),stats:async()=>this.#e.stats(),
messages:(e,t)=>this.#P(()=>this.#e.messages(e,t)).then(i=>i.filter(r=>this.#e.isMessage(r)).map(ke)),logout:()=>this.close().
then(()=>ts(this.options.store))};run(e,...t){return this.#u?this.#u.then(()=>this.run(e,...t)):this.#w[e](...t)}observe(e,t){
let i={query:e,observer:t,due:!1};return this.#i.add(i),this.#L(i),()=>{this.#i.delete(i)}}consume(e,t){this.#s.set(e,t),
this.#M(async()=>this.#e.timelines().forEach(i=>this.#C(i.id))).catch(st)}close(e=()=>this.#y()){return this.#u?this.#u.
then(()=>this.close(e)):(this.#M(async()=>this.#v=!0).catch(st),this.#g(e))}abandon(){let e=this.#y();return this.#t.setOnline(
!1),e}#y(){return this.#M(async()=>this.#A(Ve())).catch(st)}async#g(e){if(!this.#p)return e();let t=new Promise(i=>{let r=setTimeout(
i,vl);this.#k((n,o)=>(this.#m=()=>{clearTimeout(r),i()},n.flush(o,!0)))});return this.#u=t.then(e).finally(()=>this.#u=this.#m=
void 0),this.#u}get#p(){let{phase:e,receiptsOnScreen:t}=this.#t.status;return e==="online"&&!!t}#O(e){return this.#M(async()=>{
let t=await this.#e.flush(this.#T(),!1);return this.#a?.upgraded&&t.frames.push(e),this.#R(t),{}})}#S(){return this.#h((e,t)=>e.
flush(t,!1)).then(()=>this.#c.flush(),st)}async#x(e){return this.#p&&await this.#S(),this.#t.call(e).finally(()=>this.#E(
e))}#_(){if(this.#D(i=>i.of==="status"),!this.#a)return;let{clockOffset:e,clockError:t}=this.#t.status;t>0&&this.#k((i,r)=>i.
setClockOffset(r,e))}#P(e){return this.#M(async()=>{if(this.#v)throw Ve();return this.#e.mayHaveExpired(this.#T())&&this.#R(
await this.#e.tick(this.#T())),e()})}#A(e){this.#o??=e,clearTimeout(this.#l),this.#t.fail(e)}#T(){return this.#b=Math.max(
this.#b,this.#f-Date.now()),this.#e.clockWasSetBack(this.#b),this.#f=Date.now()+this.#b}#M(e){let t=this.#n.then(()=>this.#o?
Promise.reject(this.#o):e());return this.#n=t.catch(()=>this.#e.failed&&this.#A(this.#e.failed)),t}#h(e){return this.#M(
async()=>this.#R(await e(this.#e,this.#T())))}#k(e){this.#h(e).catch(st)}#E({update_dialogs:e,sync_dialogs:t,update_blocks:i,
ack:r}){!e&&!t&&!i&&r?.reader!==this.options.user||this.#k((n,o)=>n.receive(o,{dialogs_changed:{}}))}#j(e){if(this.#u&&!(e.
confirmed??e.report_failed??e.done))return;if(this.#d&&this.#d.length<gl)return void this.#d.push(e);let t=this.#d=[e];this.#k(
(i,r)=>(this.#d===t&&(this.#d=void 0),i.receive(r,...t)))}#R({frames:e,events:t,changed:i,blocksChanged:r,wake:n}){if(clearTimeout(
this.#l),n!==void 0){let d=Math.min(Math.max(0,n-this.#T()),2147483647);this.#l=setTimeout(()=>this.#k((l,c)=>l.tick(c)),
d)}this.#c.send(this.#a,e,this.#n),this.#e.awaitsConfirmation()||this.#m?.();let o=new Set(t.flatMap(d=>"operation"in d?
[d.timeline]:[]));this.#D(d=>r&&(d.of==="window"||d.of==="blocks")?!0:d.of==="window"?i.includes(d.timeline)||o.has(d.timeline):
d.of==="outbox"?o.size>0:d.of==="timelines"&&i.length>0);let{onEvent:a}=this.options;if(a)for(let d of t)queueMicrotask(
()=>a(Bo(d)));for(let d of i)this.#C(d)}#D(e){for(let t of this.#i)e(t.query)&&this.#L(t)}#L(e){if(e.due)return;e.due=!0;
let t=i=>queueMicrotask(()=>this.#i.has(e)&&e.observer(i()));if(e.query.of==="status")return t(()=>(e.due=!1,this.#t.status));
this.#P(async()=>{e.due=!1;let i=this.#i.has(e)&&await this.#I(e.query);t(()=>i)}).catch(st)}async#I(e){let t=this.#e;if(e.
of==="outbox")return t.outbox().map(ke);if(e.of==="blocks")return t.blocks();if("totals"in e)return kt(t.timelines());if(e.
of!=="window")return t.timelines().filter(d=>!d.hidden&&!t.isFeed(d.id)).map(sa);let[i,r]=await t.view(this.#T(),e.timeline,
e);r&&this.#R(r);let{timeline:n,messages:o,pending:a}=i;return{...i,timeline:sa(n),messages:o.map(ke),pending:a.map(ke)}}#C(e){
for(let[t,i]of this.#s){let r=this.#e.timeline(e);!r||!e.startsWith(t)||r.consumed>=r.complete||this.#r.has(e)||(this.#r.
add(e),this.#q(e,i).catch(st))}}async#q(e,t){let[i,r,n]=await this.#P(async()=>{let o=this.#e.timeline(e)??pe(e),a=Math.
min(Math.max(o.consumed,q(o)-1)+bl,o.complete);return[o.consumed,a,await this.#e.messages(e,g(o.consumed+1,a))]});for(let o of n)
for(;!this.#o&&!await yl(t,o);)await new Promise(a=>setTimeout(a,1e3));await this.#h((o,a)=>(this.#r.delete(e),o.markConsumed(
a,e,i,r)))}};function sa(s){let e=s.newest&&ke(s.newest);return e===s.newest?s:{...s,newest:e}}function st(){}async function yl(s,e){
try{return await s(ke(e)),!0}catch{return!1}}var nr=class s{inbox;settings;#e;#t;constructor(e,t){this.inbox="inbox/"+e,this.settings="settings/"+e,this.#e=e,this.#t=
t}static async open(e){return Zo(e),new s(e.user,await ri.open(e))}async send(e,t){return sr(t),this.submit({...t,kind:"\
append",timeline:e})}async edit(e,t,i){return sr(i),this.submit({...i,kind:"edit",timeline:e,target:t})}recall(e,t){return this.
submit({kind:"recall",timeline:e,target:t})}react(e,t,i){return this.#i("react",e,t,i)}unreact(e,t,i){return this.#i("un\
react",e,t,i)}async#i(e,t,i,r){return G("seq",i),Xe("key",r,64),this.send(t,{type:"reaction",tags:[`${e}/${i}/${r}`]})}leave(e){
return this.submit({kind:"leave",timeline:e})}set(e,t){return this.send(this.settings,{type:e,payload:t})}async submit(e){
Yo(e);let t=e.id||Pt(),i=e.kind==="append"?new Date(Date.now()+this.#t.clockOffset).toISOString():"",r=Oe(e.payload??""),
n=kl(e),o=typeof e.timerSeconds=="number"?"submitTimed":"submit";return await this.#t.run(o,{...e,id:t,payload:r,attributes:n,
clientTime:e.clientTime||i}),t}retry(e,t){return this.#t.run("retry",e,t)}discard(e,t){return this.#t.run("discard",e,t)}follow(e,t){
return this.#t.run("follow",e,t)}async load(e,t){return dn(t),this.#t.run("load",e,t)}markRead(e,t){return this.#t.run("\
markRead",e,t)}markMainRead(e,t){return this.#t.run("markMainRead",e,t)}followThread(e,t){return this.#t.run("setFollowi\
ng",e,t,!0)}leaveThread(e,t){return this.#t.run("setFollowing",e,t,!1)}block(e){return this.#t.run("setBlocked",e,!0)}unblock(e){
return this.#t.run("setBlocked",e,!1)}markTagRead(e,t,i){return this.#t.run("markTagRead",e,t,i)}markUnread(e,t){return this.#t.
run("markUnread",e,t)}async updateDialog(e,t){return Ii(t),this.#t.run("updateDialog",e,{...t,attributes:{...t.attributes}})}mute(e,t){
return this.#s(e,{muted:t})}muteUntil(e,t){return this.#s(e,{muted:t!==0,mutedUntilMillis:t})}setNotificationLevel(e,t,i=0){
let r=t!=="everything";return this.#s(e,{muted:r,notificationLevel:t,mutedUntilMillis:i})}pin(e,t){return this.#s(e,{pinned:t})}setMarkedUnread(e,t){
return this.#s(e,{markedUnread:t})}setDialogAttributes(e,t){return this.#s(e,{attributes:t})}async#s(e,t){return Ii(t,Object.
keys(t)),this.updateDialog(e,t)}clear(e){return this.#t.run("clear",e)}hide(e){return this.#t.run("hide",e)}forget(e){return this.#t.
run("forget",e)}async watch(e,t){return ln("presence",e),ln("receipts",t),this.#t.run("watch",e,t)}call(e){return this.#t.
run("call",e)}async signal(e,t,i=""){sr({type:t,payload:i});let r={timelines:[e],sender:this.#e,type:t,payload:Oe(i)};no(
e,t,r.payload),await this.#t.run("call",{signal:r},!0)}setOnline(e){return this.#t.run("setOnline",e)}stats(){return this.#t.
run("stats")}async messages(e,t){return t!==void 0&&dn(t),this.#t.run("messages",e,t)}status(e){return this.#t.observe({
of:"status"},e)}outbox(e){return this.#t.observe({of:"outbox"},e)}timelines(e){return this.#t.observe({of:"timelines"},e)}threads(e){
return this.timelines(t=>e(t.flatMap(i=>i.unreadThreads??[]).sort((i,r)=>r.activityMillis-i.activityMillis)))}blocks(e){
return this.#t.observe({of:"blocks"},t=>e(t.filter(i=>typeof i=="string")))}totals(e){let t=i=>e(Array.isArray(i)?kt(i):
i);return this.#t.observe({of:"timelines",totals:!0},t)}window(e,t,i,r){return G("last",t),G("count",i),this.view(e,{last:t,
count:i},r)}view(e,t,i){Xo(t);let r={...t,of:"window",timeline:e,last:t.last??0},n=o=>({...o,messages:o.messages.filter(
a=>mt(r,a)),pending:o.pending.filter(a=>Ki(r,a))});return this.#t.observe(r,o=>i(o.summaries?o:n(o)))}consume(e,t){this.#t.
consume(e,t)}close(){return this.#t.close()}logout(){return this.#t.run("logout")}};function kl({kind:s,attributes:e,silent:t,
tags:i}){let r=[...new Set(i)];ft("tags",r);let n={...e};return(t||At(r[0]))&&(n[qt]??=""),i&&(n[je]=r.join(`
`)),i?.length===0&&s!=="edit"&&delete n[je],n}function or(s){return new Promise(e=>s.aborted?e(0):s.addEventListener("abort",e))}var ar=class{constructor(e,t,i,r){this.
name=e;this.fenced=t;this.ended=i;this.hold=r;this.#r=e+`
fenced`,this.#n=e+`
term `;let n={signal:i};i.addEventListener("abort",()=>this.#e.abort()),globalThis.document?.addEventListener("freeze",()=>this.#o(
!0),n),globalThis.document?.addEventListener("resume",()=>this.#o(!1),n),globalThis.addEventListener?.("pagehide",o=>o.persisted&&
this.#o(!0),n),globalThis.addEventListener?.("pageshow",()=>this.#o(!1),n)}name;fenced;ended;hold;#e=new AbortController;#t=!1;#i=!1;#s=Promise.
resolve();#r;#n;run(){let e=()=>this.#a().finally(()=>this.#s);return this.fenced?navigator.locks.request(this.#r,{mode:"\
shared"},e):e()}async takeOver(e){let{held:t=[]}=await navigator.locks.query(),i=t.find(n=>n.name===this.name)?.clientId;
!(this.fenced&&t.some(n=>n.name===this.#r&&n.clientId===i))||this.#t||!e()||(this.#i=!0,this.#e.abort())}#o(e){e!==this.#t&&
(this.#t=e,this.#e.abort())}async#a(){for(;!this.ended.aborted;){let e=this.#e=new AbortController,t=this.#i?{steal:!0}:
{signal:e.signal};this.#i=!1;try{this.#t?await or(e.signal):await navigator.locks.request(this.name,t,()=>this.#d(e))}catch(i){
if(i.name!=="AbortError")throw i}finally{e.abort()}}}async#d(e){if(e.signal.aborted)return;let t=Pt(),i=navigator.locks.
request(this.#n+t,async()=>{let{held:r=[]}=await navigator.locks.query(),o=r.filter(a=>a.name.startsWith(this.#n)).map(a=>a.
name.slice(this.#n.length)).filter(a=>a!==t);e.signal.aborted||await this.hold({id:t,rivals:o,over:e.signal,end:()=>e.abort()})});
this.#s=Promise.allSettled([this.#s,i]),await Promise.race([or(e.signal),i]),this.fenced&&this.#t||await i}};var wl=5e3,dr=class{constructor(e,t){this.host=e;this.term=t}host;term;#e=new Map;#t=[];#i;#s=Promise.resolve();async run(){
let{id:e,over:t}=this.term,i;this.#n();try{i=await this.host.openStore();let o=d=>this.#r({is:"event",from:e,event:d}),a=this.#i=
await ri.open({...this.host.options,store:i,onEvent:o});a.observe({of:"status"},({phase:d,error:l})=>{d==="failed"&&l.reason!==
"CLOSED"&&this.#o(l)}),this.host.consumers.forEach((d,l)=>a.consume(l,d)),this.#n()}catch(o){this.#o(ni(o))}await or(t),
this.host.say({is:"resigned",from:e}),await this.#i?.abandon(),i?.close?.();let r=new AbortController,n=setTimeout(()=>r.
abort(),wl);await Promise.allSettled(this.#t.map(o=>this.#c(o,r.signal,()=>{}))),clearTimeout(n)}async close(e){this.#i?
await this.#i.close(async()=>e()):e()}consume(e,t){this.#i?.consume(e,t)}hear(e){if(!(this.term.over.aborted||e.to&&e.to!==
this.term.id))switch(e.is){case"who":return this.#n(e.from);case"resigned":return this.#n();case"request":return this.#a(
e.from,e.id,e.request);case"unsubscribe":return this.#e.get(e.from)?.observations.get(e.id)?.(),void this.#e.get(e.from)?.
observations.delete(e.id)}}#r(e){this.term.over.aborted||this.host.say(e)}#n(e){this.#r({is:this.#i?"holder":"opening",from:this.
term.id,to:e})}#o(e){this.term.over.aborted||(this.#t=[...this.#e.keys()].filter(t=>t!==this.host.id),this.#r({is:"faile\
d",from:this.term.id,error:e}))}#a(e,t,i){let r=this.#i,n=this.#l(e),o=this.term.id,a=h=>this.#r({is:"result",from:o,to:e,
id:t,result:h});if("query"in i){let h=v=>this.#d(v,a),b=i.query.of==="status"?h:a;return void n.observations.set(t,r.observe(
i.query,b))}let{command:d,args:l}=i;d==="watch"&&(n.watch=l),d==="setOnline"&&this.#r({is:"online",from:o,online:!!l[0]}),
(d==="watch"?this.#u():r.run(d,...l)).then(a,h=>this.#r({is:"result",from:o,to:e,id:t,error:ni(h)})).then(()=>d==="logou\
t"&&this.#o(ni(Ve())))}#d(e,t){let i=async()=>{e.phase==="stopped"&&await this.#i.options.store.scan("","").catch(()=>{})};
this.#s=this.#s.then(i).then(()=>t(e))}#l(e){let t=this.#e.get(e);if(t)return t;let i={observations:new Map,watch:[[],[]]};
this.#e.set(e,i);let r=()=>(this.#e.delete(e),i.observations.forEach(n=>n()),this.#u());return this.#c(e,this.term.over,
r).catch(()=>{}),i}#c(e,t,i){return navigator.locks.request(`${this.host.name}/${e}`,{signal:t},i)}#u(){let e=t=>[...new Set(
[...this.#e.values()].flatMap(i=>i.watch[t]))];return this.#i.run("watch",e(0),e(1))}};function ni(s){let{reason:e,message:t}=de(
s,"STORE");return{reason:e,message:t}}var hn="records",ra=0,na=s=>[s];async function pn(s,e){let t=new fn(s,e);return await t.open(),{async scan(i,r){if(r<i)return[];let n=IDBKeyRange.bound(
i,r),[o,a]=await t.transact("readonly",l=>[l.getAllKeys(n),l.getAll(n)]),d=a.result;return o.result.map((l,c)=>[l,d[c]])},
commit:i=>t.transact("readwrite",r=>{for(let[n,o]of i.deletes)n<=o&&r.delete(IDBKeyRange.bound(n,o));for(let[n,o]of i.puts)
r.put(o,n)}),close:()=>t.end()}}var un=()=>new _("STORE","the browser has cleared the local store"),xl=["InvalidStateErr\
or","AbortError","UnknownError"],fn=class{constructor(e,t){this.name=e;this.term=t}name;term;#e;#t;#i;#s;async open(){try{
if(this.#t=await this.#n(),!this.term)return;let{rivals:e}=this.term;await this.#o("readwrite",t=>{t.delete(IDBKeyRange.
lowerBound([]));for(let i of e)t.put("",na(i))})}catch(e){throw this.end(de(e,"STORE"))}}end(e=new _("STORE","the local \
store is closed")){return this.#e?.close(),this.#s??=e}transact(e,t){return this.#o(e,t).catch(async i=>{if(this.#s||!xl.
includes(i?.name))throw i;return await(this.#i??=this.#r().finally(()=>this.#i=void 0)),this.#o(e,t)}).catch(i=>Promise.
reject(this.#s??de(i,"STORE")))}async#r(){this.#e.close(),await this.#n()!==this.#t&&this.end(un())}async#n(){let e=le(globalThis.
indexedDB,"IndexedDB","pass a store of your own").open(this.name,1),t=await new Promise((i,r)=>{e.onupgradeneeded=()=>{if(!this.#e)
return void e.result.createObjectStore(hn).put(Math.random(),ra);this.end(un()),e.transaction.abort()},e.onsuccess=()=>i(
e.result),e.onerror=()=>r(e.error?.name==="VersionError"?this.end(es()):e.error)});t.onversionchange=({newVersion:i})=>this.
end(i===null?un():es());try{return(await mn(t,"readonly",i=>i.get(ra))).result}finally{this.#e=t,this.#s&&t.close()}}async#o(e,t){
let{term:i}=this;if(this.#s||i?.over.aborted)throw this.end();if(!i)return mn(this.#e,e,t);let r=na(i.id),n;try{let o=await mn(
this.#e,e,a=>(e==="readonly"?n=a.count(r):(a.add("",r),a.delete(r)),t(a)));if(!n?.result)return o}catch(o){if(o.name!=="\
ConstraintError")throw o}throw i.end(),this.end()}};function mn(s,e,t){return new Promise((i,r)=>{let n=s.transaction(hn,
e,{durability:"strict"});n.onabort=()=>r(n.error??"the transaction was aborted");try{let o=t(n.objectStore(hn));n.oncomplete=
()=>i(o),n.commit?.()}catch(o){r(o),n.abort()}})}async function vn(s){le(globalThis.navigator?.locks,"navigator.locks","use Device.open"),le(globalThis.BroadcastChannel,
"BroadcastChannel","use Device.open"),ea(s);let e=new bn(s);return await e.run("stats"),new nr(s.user,e)}var oa=1e3,Tl=2,
gn=6,bn=class{constructor(e){this.options=e;this.#t=e.name??`tidemark/${e.user}#${e.device}`,this.#i=new BroadcastChannel(
this.#t);let{signal:t}=this.#s;this.#a=new ar(this.#t,!e.store,t,i=>this.#T(i)),this.#r=navigator.locks.request(`${this.#t}\
/${this.#e}`,()=>{this.#i.onmessage=({data:r})=>this.#O(r),this.#p({is:"who",from:this.#e});let i=setInterval(()=>this.#M(),
oa);return this.#a.run().finally(()=>clearInterval(i))}).catch(i=>this.#P(de(i,"STORE"))),this.observe({of:"status"},i=>this.#f=
i)}options;#e=Pt();#t;#i;#s=new AbortController;#r;#n=new Map;#o=new Map;#a;#d=0;#l;#c;#u=0;#m=!1;#v=Date.now();#f={phase:"\
connecting",clusterAvailable:!1,clockOffset:0,clockError:0};#b;#w=!1;get clockOffset(){return this.#f.clockOffset}run(e,...t){
return e==="logout"&&this.#s.signal.aborted?this.#y():(e==="watch"&&(this.#b=t),e==="setOnline"&&(this.#w=!t[0]),new Promise(
(i,r)=>{this.#s.signal.throwIfAborted(),this.#g({request:{command:e,args:structuredClone(t)},resolve:i,reject:r})}))}observe(e,t){
let i=this.#g({request:{query:e},resolve:t});return this.#s.signal.aborted?this.#A(i):this.#m&&e.of==="status"&&queueMicrotask(
()=>this.#_(i,this.#f)),()=>{this.#n.delete(i),this.#l&&this.#p({is:"unsubscribe",from:this.#e,to:this.#l,id:i})}}consume(e,t){
this.#o.set(e,t),this.#c?.consume(e,t)}async close(){this.#l&&await this.run("markRead","",0).catch(()=>{});let e=()=>this.#P(
Ve());this.#c?await this.#c.close(e):e(),await this.#r}async#y(){await this.#r,await navigator.locks.request(this.#t,{ifAvailable:!0},
async e=>{if(!e)throw Ve();let t=await(this.options.store??pn)(this.#t);await ts(t).finally(()=>t.close?.())})}#g(e){let t=++this.#d;
return this.#n.set(t,e),this.#l&&this.#p({is:"request",from:this.#e,to:this.#l,id:t,request:e.request}),t}#p(e){this.#s.
signal.aborted||((!e.to||e.to!==this.#e&&e.to!==this.#c?.term.id)&&this.#i.postMessage(e),queueMicrotask(()=>this.#O(e)))}#O(e){
if(!this.#s.signal.aborted&&(this.#c?.hear(e),!(e.to&&e.to!==this.#e)))switch((e.is==="opening"||e.is==="holder"||e.is===
"result")&&this.#h(e.from),e.is){case"holder":return this.#S(e.from);case"result":return e.from===this.#l?this.#_(e.id,e.
result,e.error):void 0;case"online":return void(this.#w=!e.online);case"event":return this.options.onEvent?.(e.event);case"\
failed":return this.#P(new _(e.error.reason,e.error.message))}}#S(e){if(e===this.#l)return;let t=!!this.#l;this.#l=e,this.#m=
!1,this.#x(e,t),this.#w&&this.#g({request:{command:"setOnline",args:[!1]},resolve(){}}),this.#b&&this.#g({request:{command:"\
watch",args:this.#b},resolve(){}})}#x(e,t=!0){let i=this.#e;for(let[r,n]of this.#n)n.repeated=t,t&&"query"in n.request&&
this.#p({is:"unsubscribe",from:i,to:e,id:r}),this.#p({is:"request",from:i,to:e,id:r,request:n.request})}#_(e,t,i){let r=this.#n.
get(e);r&&"command"in r.request&&this.#n.delete(e),!i||r?.repeated&&i.reason==="MESSAGE_ID_CONFLICT"?r?.resolve(t):r?.reject?.(
new _(i.reason,i.message))}#P(e){if(!this.#s.signal.aborted){this.#s.abort(e),this.#i.close();for(let t of this.#n.keys())
this.#A(t)}}#A(e){let{request:t,reject:i}=this.#n.get(e),r=this.#s.signal.reason,n={...this.#f,phase:"failed",error:ni(r)};
"query"in t&&t.query.of==="status"&&queueMicrotask(()=>this.#_(e,n)),i?.(r)}async#T(e){let{options:t}=this,i=this.#t,r=()=>t.
store?.(i)??pn(i,e),n={id:this.#e,name:i,options:t,consumers:this.#o,openStore:r,say:this.#p.bind(this)};this.#c=new dr(
n,e),await this.#c.run()}#M(){if(this.#s.signal.aborted)return;let e=Date.now()-this.#v>gn*oa;if(this.#v=Date.now(),e&&this.#l&&
this.#l!==this.#c?.term.id&&this.#x(this.#l),++this.#u%Tl===0&&this.#p({is:"who",from:this.#e}),!(this.#u<gn)){if(!this.#m){
this.#m=!0;let t=ni(oe("the tab that holds the store does not answer"));this.#k({...this.#f,phase:"connecting",error:t})}
this.#a.takeOver(()=>this.#u>=gn).catch(()=>{})}}#h(e){this.#u=0,!(e!==this.#l||!this.#m)&&(this.#m=!1,this.#x(e))}#k(e){
for(let[t,{request:i}]of this.#n)"query"in i&&i.query.of==="status"&&queueMicrotask(()=>this.#_(t,e))}};function aa(s){let e=s.shift(),t=(e.hello?21e3:16e4)-JSON.stringify(e).length,i=[];for(;s.length>0&&i.length<60;){let{history:r,
...n}=s[0];if(t-=JSON.stringify(s[0]).length+1,t<0||n.report||r&&(!e.hello||i.length>0))break;s.shift(),r&&(e={...e,history:r}),
e.report&&e.id===void 0?e={...e,id:"0",...n}:i.push(n)}return JSON.stringify(i.length>0?{...e,frames:i}:e)}function yn({
frames:s,...e}){return s?.length?s.flatMap(yn):[e]}var kn="tidemark.v1.json",da="tidemark.v2.json";function wn(s,e=le(globalThis.WebSocket,"WebSocket","pass one")){let t=e===
globalThis.WebSocket||"protocol"in Object(e.prototype),i=t?[da,kn]:kn,r=n=>{try{return new e(n,i)}catch(o){if(!t)throw o;
return new e(n,kn)}};return zn(s,(n,o)=>Ml(r(n.replace(/^http/,"ws")+"/v1/connect"),o))}function Ml(s,e){let t=[],i=!1,r,
n=()=>{for(;t.length>0;)s.send(r?aa(t):JSON.stringify(t.shift()))},o=d=>e.closed(d),a=async()=>{s.protocol===da&&(r=zi.get(
t[0]?.hello??{})),r&&await r(),i=!0,n()};return s.addEventListener("open",()=>{a().catch(o)}),s.addEventListener("messag\
e",({data:d})=>{try{for(let l of yn(JSON.parse(String(d))))e.frame(l)}catch(l){o(l)}}),s.addEventListener("error",()=>o(
oe("the WebSocket has failed"))),s.addEventListener("close",()=>o(oe("the WebSocket was closed"))),{send(d){t.push(d),i&&
(r?t.length===1&&Promise.resolve().then(n).catch(o):n())},close:()=>s.close()}}async function qi(s,e,t){let i=t?{Authorization:"Bearer "+t}:void 0,r=await fetch("api/"+s,e&&{method:"POST",headers:i,body:JSON.
stringify(e)});if(r.status===401)throw new Ge("This device was signed out. Wipe it, and sign in again.");if(!r.ok)throw new Error(
await r.text());return r.json()}var la=async()=>(await qi("gateways")).map(s=>s.startsWith("/")?location.origin+s:s),ca=()=>qi(
"search-server"),cr=(s,e)=>qi("sign-in",{user:s,device:e}),lr=class{constructor(e){this.session=e}session;token=()=>qi("\
token",{},this.session);create(e){return this.#e("conversations",e)}openGroups(){return this.#e("open-groups",{})}join(e){
return this.#e("join",{conversation:e})}leave(e){return this.#e("leave",{conversation:e})}add(e,t){return this.#e("membe\
rs",{conversation:e,members:t})}remove(e,t){return this.#e("remove",{conversation:e,user:t})}rename(e,t){return this.#e(
"rename",{conversation:e,title:t})}setTimer(e,t){return this.#e("timer",{conversation:e,seconds:t})}endRetention(e){return this.#e(
"lifetime",{conversation:e,seconds:0})}setPermissions(e,t){return this.#e("permissions",{conversation:e,...t})}pushKey(){
return this.#e("push-key",{})}subscribe(e){return this.#e("subscription",{subscription:e})}async#e(e,t){return qi(e,t,await this.
token())}};var ma=11;function Ol(s,e){var t=e.attributes,i,r,n,o,a;if(!(e.nodeType===ma||s.nodeType===ma)){for(var d=t.length-1;d>=
0;d--)i=t[d],r=i.name,n=i.namespaceURI,o=i.value,n?(r=i.localName||r,a=s.getAttributeNS(n,r),a!==o&&(i.prefix==="xmlns"&&
(r=i.name),s.setAttributeNS(n,r,o))):(a=s.getAttribute(r),a!==o&&s.setAttribute(r,o));for(var l=s.attributes,c=l.length-
1;c>=0;c--)i=l[c],r=i.name,n=i.namespaceURI,n?(r=i.localName||r,e.hasAttributeNS(n,r)||s.removeAttributeNS(n,r)):e.hasAttribute(
r)||s.removeAttribute(r)}}var ur,Pl="http://www.w3.org/1999/xhtml",re=typeof document>"u"?void 0:document,Sl=!!re&&"cont\
ent"in re.createElement("template"),_l=!!re&&re.createRange&&"createContextualFragment"in re.createRange();function Al(s){
var e=re.createElement("template");return e.innerHTML=s,e.content.childNodes[0]}function Rl(s){ur||(ur=re.createRange(),
ur.selectNode(re.body));var e=ur.createContextualFragment(s);return e.childNodes[0]}function Dl(s){var e=re.createElement(
"body");return e.innerHTML=s,e.childNodes[0]}function Ll(s){return s=s.trim(),Sl?Al(s):_l?Rl(s):Dl(s)}function mr(s,e){var t=s.
nodeName,i=e.nodeName,r,n;return t===i?!0:(r=t.charCodeAt(0),n=i.charCodeAt(0),r<=90&&n>=97?t===i.toUpperCase():n<=90&&r>=
97?i===t.toUpperCase():!1)}function Cl(s,e){return!e||e===Pl?re.createElement(s):re.createElementNS(e,s)}function El(s,e){
for(var t=s.firstChild;t;){var i=t.nextSibling;e.appendChild(t),t=i}return e}function xn(s,e,t){s[t]!==e[t]&&(s[t]=e[t],
s[t]?s.setAttribute(t,""):s.removeAttribute(t))}var ha={OPTION:function(s,e){var t=s.parentNode;if(t){var i=t.nodeName.toUpperCase();
i==="OPTGROUP"&&(t=t.parentNode,i=t&&t.nodeName.toUpperCase()),i==="SELECT"&&!t.hasAttribute("multiple")&&(s.hasAttribute(
"selected")&&!e.selected&&(s.setAttribute("selected","selected"),s.removeAttribute("selected")),t.selectedIndex=-1)}xn(s,
e,"selected")},INPUT:function(s,e){xn(s,e,"checked"),xn(s,e,"disabled"),s.value!==e.value&&(s.value=e.value),e.hasAttribute(
"value")||s.removeAttribute("value")},TEXTAREA:function(s,e){var t=e.value;s.value!==t&&(s.value=t);var i=s.firstChild;if(i){
var r=i.nodeValue;if(r==t||!t&&r==s.placeholder)return;i.nodeValue=t}},SELECT:function(s,e){if(!e.hasAttribute("multiple")){
for(var t=-1,i=0,r=s.firstChild,n,o;r;)if(o=r.nodeName&&r.nodeName.toUpperCase(),o==="OPTGROUP")n=r,r=n.firstChild,r||(r=
n.nextSibling,n=null);else{if(o==="OPTION"){if(r.hasAttribute("selected")){t=i;break}i++}r=r.nextSibling,!r&&n&&(r=n.nextSibling,
n=null)}s.selectedIndex=t}}},Fi=1,fa=11,pa=3,ga=8;function rt(){}function jl(s){if(s)return s.getAttribute&&s.getAttribute(
"id")||s.id}function Il(s){return function(t,i,r){if(r||(r={}),typeof i=="string")if(t.nodeName==="#document"||t.nodeName===
"HTML"){var n=i;i=re.createElement("html"),i.innerHTML=n}else if(t.nodeName==="BODY"){var o=i;i=re.createElement("html"),
i.innerHTML=o;var a=i.querySelector("body");a&&(i=a)}else i=Ll(i);else i.nodeType===fa&&(i=i.firstElementChild);var d=r.
getNodeKey||jl,l=r.onBeforeNodeAdded||rt,c=r.onNodeAdded||rt,h=r.onBeforeElUpdated||rt,b=r.onElUpdated||rt,v=r.onBeforeNodeDiscarded||
rt,E=r.onNodeDiscarded||rt,R=r.onBeforeElChildrenUpdated||rt,V=r.skipFromChildren||rt,K=r.addChild||function(y,k){return y.
appendChild(k)},Z=r.childrenOnly===!0,W=Object.create(null),he=[];function z(y){he.push(y)}function ne(y,k){if(y.nodeType===
Fi)for(var F=y.firstChild;F;){var M=void 0;k&&(M=d(F))?z(M):(E(F),F.firstChild&&ne(F,k)),F=F.nextSibling}}function Le(y,k,F){
v(y)!==!1&&(k&&k.removeChild(y),E(y),ne(y,F))}function at(y){if(y.nodeType===Fi||y.nodeType===fa)for(var k=y.firstChild;k;){
var F=d(k);F&&(W[F]=k),at(k),k=k.nextSibling}}at(t);function He(y){c(y);for(var k=y.firstChild;k;){var F=k.nextSibling,M=d(
k);if(M){var D=W[M];D&&mr(k,D)?(k.parentNode.replaceChild(D,k),dt(D,k)):He(k)}else He(k);k=F}}function xt(y,k,F){for(;k;){
var M=k.nextSibling;(F=d(k))?z(F):Le(k,y,!0),k=M}}function dt(y,k,F){var M=d(k);if(M&&delete W[M],!F){var D=h(y,k);if(D===
!1||(D instanceof HTMLElement&&(y=D,at(y)),s(y,k),b(y),R(y,k)===!1))return}y.nodeName!=="TEXTAREA"?Hi(y,k):ha.TEXTAREA(y,
k)}function Hi(y,k){var F=V(y,k),M=k.firstChild,D=y.firstChild,Mt,Ce,Ot,$i,$e;e:for(;M;){for($i=M.nextSibling,Mt=d(M);!F&&
D;){if(Ot=D.nextSibling,M.isSameNode&&M.isSameNode(D)){M=$i,D=Ot;continue e}Ce=d(D);var Wi=D.nodeType,We=void 0;if(Wi===
M.nodeType&&(Wi===Fi?(Mt?Mt!==Ce&&(($e=W[Mt])?Ot===$e?We=!1:(y.insertBefore($e,D),Ce?z(Ce):Le(D,y,!0),D=$e,Ce=d(D)):We=!1):
Ce&&(We=!1),We=We!==!1&&mr(D,M),We&&dt(D,M)):(Wi===pa||Wi==ga)&&(We=!0,D.nodeValue!==M.nodeValue&&(D.nodeValue=M.nodeValue))),
We){M=$i,D=Ot;continue e}Ce?z(Ce):Le(D,y,!0),D=Ot}if(Mt&&($e=W[Mt])&&mr($e,M))F||K(y,$e),dt($e,M);else{var Ir=l(M);Ir!==
!1&&(Ir&&(M=Ir),M.actualize&&(M=M.actualize(y.ownerDocument||re)),K(y,M),He(M))}M=$i,D=Ot}xt(y,D,Ce);var Hn=ha[y.nodeName];
Hn&&Hn(y,k)}var J=t,Tt=J.nodeType,Bn=i.nodeType;if(!Z){if(Tt===Fi)Bn===Fi?mr(t,i)||(E(t),J=El(t,Cl(i.nodeName,i.namespaceURI))):
J=i;else if(Tt===pa||Tt===ga){if(Bn===Tt)return J.nodeValue!==i.nodeValue&&(J.nodeValue=i.nodeValue),J;J=i}}if(J===i)E(t);else{
if(i.isSameNode&&i.isSameNode(J))return;if(dt(J,i,Z),he)for(var Er=0,ad=he.length;Er<ad;Er++){var jr=W[he[Er]];jr&&Le(jr,
jr.parentNode,!1)}}return!Z&&J!==t&&t.parentNode&&(J.actualize&&(J=J.actualize(t.ownerDocument||re)),t.parentNode.replaceChild(
J,t)),J}}var ql=Il(Ol),ba=ql;function p(s,e={},...t){let i=document.createElement(s);for(let[r,n]of Object.entries(e))n!==!1&&n!==void 0&&i.setAttribute(
r,String(n));return i.append(...t.filter(r=>!!r)),i}var nt=s=>Object.keys(s).filter(e=>s[e]).join(" "),f=(s,e)=>s.querySelector(
e),ot=s=>document.importNode(f(document,"#"+s).content.firstElementChild,!0);function ie(s,e){ba(s,p(s.localName,{},...e),
{childrenOnly:!0,getNodeKey:t=>t instanceof HTMLElement?t.dataset.key:void 0,onBeforeElUpdated(t,i){return i.toggleAttribute(
"open",t.hasAttribute("open")),t.title&&t.textContent===i.textContent&&(i.title||=t.title),!t.isEqualNode(i)}})}function N(s,e){
s.textContent!==e&&(s.textContent=e)}function be(s,e){s.addEventListener("click",t=>{let i=t.target.closest("button");i&&
e(i.dataset)})}async function Ui(s,e){let t=s.querySelectorAll("button");t.forEach(i=>i.disabled=!0);try{await e(),f(s,"\
.error").textContent=""}catch(i){f(s,".error").textContent=i.message}t.forEach(i=>i.disabled=!1)}function hr(s,e){s.onsubmit=
t=>{t.preventDefault(),Ui(s,()=>e(i=>String(new FormData(s).get(i)??"").trim()))}}function fr(s,e){return e.dataset.colour=
String([...s].reduce((t,i)=>(t*31+i.codePointAt(0))%1009,0)%6),e}var pr="service:chat",C=s=>U(s).replace(/^user:/,"");var gr=class{constructor(e,t,i){this.account=e;this.id=t;this.root=i;this.#e=e.device.window(t,i,1,r=>{this.rootWindow=r,
e.changed()})}account;id;root;window;rootWindow;count=0;#e;#t;#i=0;get following(){let{messages:e=[],summaries:t}=this.rootWindow??
{};return u(e.at(-1))===this.root?!!t?.[this.root]?.following:void 0}show(e){e<=this.count||(this.count=e,this.#t?.(),this.#t=
this.account.device.view(this.id,{tag:ae(this.root),count:e},t=>{this.window=t,this.account.changed()}))}markRead(){let{
device:e,principal:t}=this.account,i=u(this.window?.messages.findLast(r=>U(r.sender)!==t));i<=Math.max(this.#i,this.window?.
tagged?.read??0)||(this.#i=i,e.markTagRead(this.id,ae(this.root),i))}close(){this.#e(),this.#t?.()}};var Ni=50,br=class{constructor(e,t){this.account=e;this.timeline=t}account;timeline;window;withReplies;replies;permissions;members=[];count=0;removed=new Set;#e=[];#t=0;get id(){
return this.timeline.id}get isGroup(){return!this.partner}get partner(){return this.timeline.attributes?.between?.split(
" ").find(e=>e!==this.account.principal)}get title(){let{attributes:e,newest:t,role:i}=this.timeline,r=i&&(e??t)?this.id.
replace(/^conv\//,""):"";return C(this.partner)||e?.title||e?.name||r}get dormant(){let{attributes:e,announced:t,pinned:i}=this.
timeline;return t===0&&!i&&!!(e?.["tidemark.import.version"]??e?.name)}get writable(){return!this.timeline.left&&this.timeline.
role!=="reader"&&!this.blocked}get moderates(){return this.timeline.role==="moderator"}get mayReact(){return this.writable||
!this.timeline.left&&!!this.permissions?.readers_react}get mayMentionAll(){return this.moderates||!this.permissions?.moderators_mention_all}get lifetime(){
let[e,t]=[this.timeline.timerSeconds??0,se(this.timeline)/1e3];return Math.min(e,t)||e||t}get blocked(){return this.account.
blocks.includes(this.partner??"")}get hasOlder(){return this.replies?!!this.replies.window?.older:!!this.window?.older||
this.isGone(1)&&!!this.withReplies?.older}isGone(e){return e<this.timeline.floor||e<=(this.timeline.expired??0)}lacksText(e){
return this.isGone(e)||this.removed.has(e)}get others(){return this.partner?[C(this.partner)]:this.members.filter(e=>e.principal!==
this.account.principal).map(e=>e.name)}show(e){if(e<=this.count)return;this.count=e;let{device:t,changed:i}=this.account,
r=n=>o=>{this[n]=o,i()};this.#e.forEach(n=>n()),this.#e=[t.window(this.id,0,e,r("withReplies")),t.view(this.id,{withoutReplies:!0,
count:e},r("window"))]}reach(e){let{messages:t=[],older:i}=this.withReplies??{},r=u(t[0])-e;!i||r<=0||t.length<this.count||
this.show(this.count+Math.min(this.count,r+Ni/2))}openThread(e){e!==(this.replies?.root??0)&&(this.replies?.close(),this.
replies=e?new gr(this.account,this.id,e):void 0,this.replies?.show(this.count),this.account.changed())}async readMembers(){
let e=++this.#t,t={list_participants:{timeline:this.id,page_size:1e3}},i=await this.account.device.call(t).catch(()=>{});
!i?.list_participants||e!==this.#t||(this.permissions=i.list_participants.conversation??{},this.members=(i.list_participants.
participants??[]).map(({user:r,role:n})=>({principal:r,name:C(r),moderator:n==="PARTICIPANT_ROLE_MODERATOR"})),this.account.
changed())}close(){this.openThread(0),this.#e.splice(0).forEach(e=>e()),this.window=void 0,this.withReplies=void 0,this.
count=0}};var va=2e3,vr=class{constructor(e,t,i){this.principal=e;this.device=t;this.changed=i}principal;device;changed;online=new Map;typing=new Map;#e=new Map;#t="";#i="";#s=-1/0;show(e){
e!==this.#t&&this.typing.clear(),this.#t=e}async watch(e,t){let i=JSON.stringify([e,t]);i!==this.#i&&(this.#i=i,await this.
device.watch(e,t?[t]:[]),t&&await this.readCursors())}forgetMarks(){this.#e.clear(),this.readCursors()}async readCursors(){
if(!this.#t)return;let e={list_cursors:{timeline:this.#t,page_size:1e3}};(await this.device.call(e).catch(()=>{}))?.list_cursors?.
cursors?.forEach(i=>this.#r(i)),this.changed()}take({presence:e,receipt:t,signal:i,opened:r}){if(e&&this.online.set(C(e.
user),!!e.devices),t&&this.#r(t),r&&this.readCursors(),i?.type==="typing"&&i.timelines?.includes(this.#t)&&i.sender!==this.
principal){let o=C(i.sender);clearTimeout(this.typing.get(o)),this.typing.set(o,setTimeout(()=>this.stopTyping(o),2*va))}
this.changed()}stopTyping(e){clearTimeout(this.typing.get(e)),this.typing.delete(e)&&this.changed()}signalTyping(){performance.
now()-this.#s<va||(this.#s=performance.now(),this.device.signal(this.#t,"typing").catch(()=>{}))}reached(e,t,i){return e.
filter(r=>(this.#e.get(`${this.#t}
${r}`)?.[t]??0)>=i)}#r(e){let t=`${e.timeline}
${C(e.reader)}`,{delivered:i=0,read:r=0}=this.#e.get(t)??{};this.#e.set(t,{delivered:Math.max(i,Number(e.delivered_seq_id??
0)),read:Math.max(r,U(e.reader)===e.reader?Number(e.read_seq_id??0):0)})}};var Fl=32,yr=class{constructor(e,t,i,r){this.principal=e;this.device=t;this.backend=i;this.changed=r;this.user=C(e),this.
live=new vr(e,t,r),t.status(n=>{let o=n.phase==="online"&&this.status?.phase!=="online";this.status=n,n.phase!=="online"?
this.live.online.clear():(!o||!n.receiptsOnScreen)&&this.live.readCursors(),(o||this.current?.members.length===0)&&this.
current?.readMembers(),r()}),t.outbox(n=>{this.outbox=n,r()}),t.blocks(n=>{this.blocks=n,r()}),t.timelines(n=>this.#l(n.
filter(o=>o.id.startsWith("conv/")))),t.totals(({badge:n,mutedMentions:o=0})=>{this.badge=n+o,r()})}principal;device;backend;changed;user;live;status;outbox=[];blocks=[];badge=0;openId="";#e=new Map;#t=[];#i;#s;#r=new Set;#n="";get conversations(){
return[...this.#e.values()].filter(e=>e.title).sort((e,t)=>+e.dormant-+t.dormant)}get current(){let e=this.#e.get(this.openId);
return e?.title?e:void 0}open(e){let t=this.#e.get(this.openId);t&&t.id!==e&&(t.close(),this.device.follow(t.id,I.Background)),
this.openId=e,(!t||t.id!==e)&&this.#a(e),this.#l(this.#t)}async leave(e){this.#r.add(e);try{await this.backend.leave(e)}catch(t){
throw this.#r.delete(e),t}}forget(e){return e===this.openId&&(this.openId=""),this.device.forget(e)}hide(e){return this.
open(""),this.device.hide(e)}toggleBlock(e){return this.blocks.includes(e)?this.device.unblock(e):this.device.block(e)}watch(){
let e=this.current?.timeline.left?void 0:this.current,t=e?.members.map(r=>r.principal)??[],i=new Set([...t,...this.conversations.
flatMap(r=>r.partner??[])]);i.delete(this.principal),this.live.show(e?.id??""),this.live.watch([...i].slice(0,1024).sort(),
e&&!this.#o(e)?e.id:"")}#o({id:e,timeline:t}){let i=r=>r.priority===I.OnScreen;if(i(t))this.#n="";else if(this.#n!==e)return!1;
return!!this.status?.receiptsOnScreen&&this.#t.filter(i).length<=Fl}take(e){e.kind==="news"&&this.live.take(e.frame),e.kind===
"history_changed"&&(this.live.forgetMarks(),this.current?.openThread(0),this.#e.forEach(t=>t.removed.clear())),e.kind===
"revised"&&e.new.revision?.redacted&&this.#e.get(e.timeline)?.removed.add(u(e.new)),!(e.kind!=="arrived"||e.timeline!==this.
openId)&&(this.live.stopTyping(C(e.new.sender)),e.new.sender===pr&&this.current?.readMembers())}#a(e){this.#s?.(),this.#i=
void 0,this.#s=void 0,!(!e||this.#e.has(e))&&(this.#s=this.device.window(e,0,1,({timeline:t})=>{t.hidden&&(this.#i=t,this.#l(
this.#t))}))}#d(){let e=this.current;!e||e.count>0||(this.#n=e.id,this.live.show(e.id),e.timeline.priority===I.OnScreen&&
this.live.readCursors(),this.device.follow(e.id,I.OnScreen),e.show(Ni),e.readMembers())}#l(e){this.#t=e,e.some(i=>i.id===
this.#i?.id)&&(this.#i=void 0);let t=this.#e;this.#e=new Map;for(let i of this.#i?[this.#i,...e]:e){if(i.left&&this.#r.delete(
i.id)){this.forget(i.id);continue}let r=t.get(i.id)??new br(this,i);r.timeline=i,this.#e.set(i.id,r),t.delete(i.id)}t.forEach(
i=>i.close()),this.#d(),this.changed()}};var kr=new Map([["\u{1F44D}","Like"],["\u2764\uFE0F","Love"],["\u{1F602}","Laugh"]]),ya=[...kr.keys(),..."\u{1F44E}\u{1F389}\u{1F64F}\u{1F44F}\u{1F525}\u{1F440}\u2705\u{1F4AF}\
\u{1F680}\u{1F914}\u{1F62E}\u{1F622}\u{1F621}\u{1F60D}\u{1F605}\u{1F60E}\u{1F91D}\u{1F4A1}\u{1F64C}\u{1F973}\u{1F355}"];
function ka(s,e,t){let i=Ee(t);if(!kr.has(i))return;let r=s.get(i)??new Set;t.attributes?.on==="true"?r.add(e):r.delete(
e),r.size>0?s.set(i,r):s.delete(i)}function wa({summary:s,oldReactions:e},t){let i=new Map([...e].map(([r,n])=>[r,{key:r,
count:n.size,own:n.has(t)}]));for(let{key:r,count:n,own:o}of s?.reactions??[]){let a=i.get(r)??{count:0,own:!1};i.set(r,
{key:r,count:n+a.count-Number(o&&a.own),own:o||a.own})}return[...i.values()]}async function Tn({device:s,openId:e,user:t},i,r){
let n=i.oldReactions.get(r)?.has(t);if(n){let o={target:String(i.seq),on:"false"};await s.send(e,{type:"reaction",payload:r,
attributes:o,silent:!0})}i.summary?.reactions.some(o=>o.key===r&&o.own)?await s.unreact(e,i.seq,r):n||await s.react(e,i.
seq,r)}async function xa({device:s,openId:e},t,i){let{read:r}=await s.call({read:{timeline:e,tags:[`react/${t.seq}/${i}`],
limit:20}});return[...new Set([...t.oldReactions.get(i)??[],...(r?.messages??[]).map(o=>C(o.sender))])].join(", ")+(r?.has_more?
" and others":"")}function Be(s,e){let t=document.body.appendChild(ot(s)),i=f(t,"form");return hr(i,r=>e(r).then(()=>t.close())),f(t,".dis\
miss").onclick=()=>t.close(),t.onclose=()=>t.remove(),t.showModal(),{form:i,run:r=>Ui(i,()=>r().then(()=>t.close()))}}function Ta(s){
let{form:e,run:t}=Be("picker",async()=>{});ie(f(e,".emojis"),ya.map(i=>p("button",{type:"button","data-emoji":i},i))),be(
e,({emoji:i})=>i&&t(()=>s(i))),f(e,"button").focus()}var Ma=s=>s.split(/[\s,]+/).filter(Boolean);async function Oa(s,e){
let{backend:t,conversations:i,blocks:r}=s,{form:n,run:o}=Be("create",async c=>{let h={title:c("title"),members:Ma(c("mem\
bers")),open:!!c("open"),hide_history:!!c("hide")},b=i.find(E=>E.timeline.attributes?.["tidemark.import.source"]&&!E.isGroup&&
E.writable&&E.title===h.members.join(" ")),v=!h.title&&!h.open&&!h.hide_history;e(v&&b?b.id:await t.create(h))});be(n,({
join:c})=>c&&o(()=>t.join(c).then(e))),be(n,({block:c})=>c&&o(()=>s.toggleBlock(c))),f(n,".blocks").hidden=r.length===0,
ie(f(n,".blocks ul"),r.map(c=>p("li",{},p("span",{},C(c)),Sa(s,c))));let a=new Set(i.filter(c=>!c.timeline.left).map(c=>c.
id)),l=(await t.openGroups().catch(()=>[])).filter(({id:c})=>!a.has(c)).map(({id:c,title:h})=>p("li",{},p("span",{},h),p(
"button",{type:"button",class:"plain","data-join":c,"aria-label":"Join "+h},"Join")));ie(f(n,".people"),l),f(n,".directo\
ry").hidden=l.length===0}async function Pa(s){let{account:e,id:t}=s,{form:i,run:r}=Be("members",o=>e.backend.add(t,Ma(o(
"members"))));f(i,".leave").onclick=()=>r(()=>e.leave(t)),be(i,({remove:o})=>o&&r(()=>e.backend.remove(t,o))),be(i,({block:o})=>o&&
r(()=>e.toggleBlock(o)));let n=()=>ie(f(i,".people"),s.members.map(o=>Ul(s,o)));n(),await s.readMembers(),n()}function Ul({
account:s,moderates:e},{principal:t,name:i,moderator:r}){let n=i===s.user,o=n||s.live.online.get(i),a=[n&&"you",r&&"mode\
rator",o&&!n&&"online"].filter(Boolean).join(", "),d={type:"button",class:"plain danger","data-remove":i,"aria-label":"R\
emove "+i};return p("li",{class:nt({online:o}),"data-key":i},p("span",{},i,a&&p("small",{}," "+a)),!n&&Sa(s,t),e&&!n&&p(
"button",d,"Remove"))}function Sa({blocks:s},e){let t=s.includes(e)?"Unblock":"Block",i=`${t} ${C(e)}`;return p("button",
{type:"button",class:"plain","data-block":e,"aria-label":i},t)}var Aa="chat.devices",_a=["laptop","phone","tablet"],Ra=()=>{},Te=()=>JSON.parse(localStorage.getItem(Aa)??"[]");function Da(s){
addEventListener("storage",Ra=s),s()}function Mn(s){localStorage.setItem(Aa,JSON.stringify(s)),Ra()}var La=()=>`${_a[Te().
length%_a.length]}-${crypto.randomUUID().slice(0,8)}`;function oi(s){let e=Te(),t=e.findIndex(i=>i.device===s.device);Mn(
t<0?[...e,s]:e.with(t,s))}var Ca=s=>Mn(Te().filter(e=>e.device!==s)),Ea=(s,e)=>Mn(Te().map(t=>t.device===s?{...t,cut:e}:
t)),On=s=>Te().some(e=>e.device===s&&e.cut);var Pn="service-worker.js",Nl=globalThis.trustedTypes?.createPolicy("service-worker",{createScriptURL:()=>Pn});async function ja(s){
await navigator.serviceWorker.register(Nl?.createScriptURL(Pn)??Pn);let{pushManager:e}=await navigator.serviceWorker.ready,
t={userVisibleOnly:!0,applicationServerKey:s};try{return await e.subscribe(t)}catch(i){if(i.name!=="InvalidStateError")throw i;
return await(await e.getSubscription())?.unsubscribe(),e.subscribe(t)}}var wr=class{constructor(e,t){this.device=e;this.
backend=t}device;backend;#e="";get on(){return Te().some(e=>e.device===this.device&&e.push)}async arePossible(){return"P\
ushManager"in globalThis&&(this.#e=await this.backend.pushKey()),!!this.#e}async renew(){this.on&&Notification.permission===
"granted"?await this.backend.subscribe(await ja(this.#e)):this.on&&await this.turnOff()}async turnOn(){if(await Notification.
requestPermission()!=="granted")throw new Error("The browser blocks the notifications of this site.");await this.backend.
subscribe(await ja(this.#e)),this.#t(!0)}async turnOff(){!Te().some(t=>t.push&&t.device!==this.device)&&(await(await(await navigator.
serviceWorker.getRegistration())?.pushManager.getSubscription())?.unsubscribe(),this.#t(!1)),await this.backend.subscribe(),
this.#t(!1)}#t(e){let t=Te().find(i=>i.device===this.device);t&&oi({...t,push:e})}};function Ia(s){let e=()=>{let t=new URLSearchParams(
location.hash.slice(1)),[i,r]=[t.get("device"),t.get("conversation")];!i||!r||(history.replaceState(null,"",location.pathname+
location.search),s(i,r))};addEventListener("hashchange",e),e()}var qa=({id:s,seq:e})=>({reply_to:s,reply_seq_id:String(e)}),Bl=/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/;function Fa({
id:s,attributes:e},t){let{reply_to:i="",reply_seq_id:r}=e,n=!r&&Bl.test(s)&&/^[1-9]\d*$/.test(i);return t.find(o=>(n?String(
o.seq):o.id)===i)}function xr({sender:s,attributes:{sender_name:e}}){return e&&e.toLowerCase()!==s.toLowerCase()?`${s} (${e}\
)`:s}function Sn({attributes:s}){let e=t=>typeof t=="string"?t:"";try{return JSON.parse(s.attachments??"[]").map(({title:i,
name:r,url:n,path:o})=>{let a=e(i)||e(r)||e(o).split("/").at(-1)||"unnamed",d=[n,o].map(e).find(l=>/^https?:/.test(l));return d?
`File: ${a} ${d}`:`File: ${a}`})}catch{return[]}}var Tr=s=>s.text||(Sn(s)[0]??"");var Mr={recalled:!0,text:"Message removed",attributes:{},tags:[]},Hl={...Mr,text:"This message has disappeared"},_n={...Mr,
text:"Message of a blocked user"},$l=s=>!!B(s)||"revision"in s&&!!s.revision?.redacted&&!!s.silent,Bi=s=>s.type!=="react\
ion"&&s.type!=="about"&&!$l(s),An=({reason:s})=>s==="PARTICIPANTS_CHANGED"||s==="DIVERGED";function Or(s){return{id:s.message_id,
seq:u(s),sender:C(s.sender),text:Ee(s),oldReactions:new Map,time:new Date(s.client_time??s.server_time),attributes:s.attributes??
{},edited:!!(s.revision??s.attributes?.edited),tags:Q(s),root:S(s),notice:s.sender===pr,...s.revision?.redacted&&Mr,...s.
revision?.expired&&Hl}}function ai(s,e){return{id:s.id,seq:0,sender:e,text:Ee(s),oldReactions:new Map,time:new Date(s.clientTime||
s.sinceMillis),attributes:s.attributes,pending:s,tags:Q(s),root:S(s)}}function wt(s,e){let t=Number(s?.timeline.attributes?.["\
tidemark.import.start"])||0,i=(s?.messages??[]).filter(d=>u(d)>=t),r=new Set(s?.timeline.direct?[]:s?.blocked),n=i.filter(
Bi).map(d=>({...Or(d),summary:s?.summaries?.[u(d)],...r.has(u(d))&&_n})),o=new Map(n.map(d=>[d.seq,d])),a=(d,l)=>{let c=l.
type==="reaction"&&o.get(Number(l.attributes?.target));c&&ka(c.oldReactions,d,l)};i.forEach(d=>a(C(d.sender),d));for(let d of s?.
pending??[]){if(d.kind==="append"){Bi(d)?n.push(ai(d,e)):d.reason?Object.assign(o.get(Number(d.attributes.target))??{},{
pending:d}):a(e,d);continue}let l=d.kind==="recall"?Mr:{text:Ee(d),tags:Q(d),edited:!0},c=o.get(d.target);An(d)?n.push({
...ai(d,e),...l}):c&&Object.assign(c,{pending:d},!d.reason&&l)}return n}var Rn=s=>new Intl.DateTimeFormat(void 0,s).format,
Ua=s=>s.toDateString()===new Date().toDateString(),Wl=Rn({dateStyle:"long"}),Gl=Rn({dateStyle:"medium"}),Dn=Rn({timeStyle:"\
short"}),Ln=s=>Ua(s)?"Today":Wl(s),Na=s=>Ua(s)?Dn(s):Gl(s);var Ba=await ca(),Vl=200,Pr=class{constructor(e){this.account=e}account;#e="";#t;#i;get answered(){return!!this.#t}ask(e,t){
let i=JSON.stringify([e,[...t].sort()]);if(!Ba||i===this.#e)return;this.#i?.abort(),[this.#e,this.#t,this.#i]=[i,void 0,
new AbortController];let{signal:r}=this.#i;e&&setTimeout(async()=>{let n=await this.#s(e,t,r).catch(()=>{});!n||r.aborted||
(this.#t=n,this.account.changed())},Vl)}hits(e){return(this.#t??[]).filter(t=>t.timeline===e).map(t=>({seq:Number(t.seq_id),
sender:C(t.sender),time:new Date(t.server_time),excerpt:(t.snippet??[]).map(({text:i,match:r})=>r?p("mark",{},i):i)}))}async#s(e,t,i){
i.throwIfAborted();let{backend:r,principal:n,user:o}=this.account,a=await r.token(),d=n===o?t.map(l=>({timeline:l})):[{prefix:"\
conv/"}];return(await Promise.all(d.map(l=>Kl({query:e,...l},a,i)))).flat()}};async function Kl(s,e,t){let i=await fetch(
Ba+"/tidemark.v1.SearchService/Search",{method:"POST",headers:{"Content-Type":"application/json",Authorization:"Bearer "+
e},signal:t,body:JSON.stringify({...s,type:"text",page_size:50})});if(!i.ok)throw new Error(await i.text());return(await i.
json()).hits??[]}var Cn={All:()=>!0,Groups:s=>s.isGroup,People:s=>!s.isGroup},En=50,Sr=class{constructor(e,t,i){this.root=e;this.account=
t;this.#e=f(e,".search"),this.#t=new Pr(t),this.#e.oninput=t.changed,be(e,({folder:r,conversation:n,seq:o,thread:a})=>{n&&
i(n,Number(o??0),Number(a??0)),this.#i=r??this.#i,t.changed()})}root;account;#e;#t;#i="All";#s=0;focus(e){(this.root.querySelector(
`[data-conversation="${CSS.escape(e)}"]`)??this.#e).focus()}async render(){let e=++this.#s;ie(f(this.root,".folders"),Object.
keys(Cn).map(a=>this.#r(a)));let t=this.#e.value.trim(),i=this.account.conversations.filter(Cn[this.#i]);this.#t.ask(this.
account.status?.phase==="online"?t:"",i.map(a=>a.id));let r=t?await this.#d(i,t):i.map(a=>this.#o(a));if(e!==this.#s)return;
ie(f(this.root,".list"),r.slice(0,t?En:void 0));let n=this.#t.answered?"here and on the server":"on this device",o=`${r.
length} found ${n}${r.length>En?`, ${En} shown`:""}`;N(f(this.root,".note"),t?o:r.length?"":"No conversations yet")}#r(e){
let t={"data-folder":e,"aria-pressed":String(e===this.#i)};return p("button",t,e,Ha(this.account.conversations.filter(Cn[e])))}#n(e){
let{outbox:t,user:i}=this.account,r=t.findLast(a=>a.timeline===e.id&&a.kind==="append"&&Bi(a)),{newest:n,newestBlocked:o}=e.
timeline;return r?ai(r,i):n&&Bi(n)?{...Or(n),...o&&e.isGroup&&_n}:void 0}#o(e){let t=this.#n(e),i=t?.sender===this.account.
user?"You: ":e.isGroup?`${t?.sender}: `:"",r=this.account.outbox.some(l=>l.timeline===e.id&&An(l)),n=e.lifetime?"No mess\
ages":"No messages yet",o=r?"Not sent: open to decide":t?i+Tr(t):n,a=e.timeline.left?"You are no longer a member":o,d=e.
id===this.account.openId&&"true";return p("li",{"data-key":e.id},p("button",{class:"row","data-conversation":e.id,"aria-\
current":d},...this.#a(e,t),p("span",{class:"flags"},e.lifetime>0&&ot("timed"),e.timeline.muted&&ot("muted"),e.timeline.
pinned&&ot("pinned")),p("span",{class:"last"},p("span",{class:"preview"},a),!!e.timeline.unreadMentions&&p("span",{class:"\
at",role:"img","aria-label":"mentions you"},"@"),Ha([e]))),...zl(e))}#a(e,t){let i=!e.isGroup&&this.account.live.online.
get(e.title),r=p("span",{class:nt({avatar:!0,group:e.isGroup,online:i}),"aria-hidden":"true"},[...e.title][0].toUpperCase());
return[fr(e.title,r),p("strong",{},e.title),i&&p("span",{class:"unseen"},"online"),t&&p("time",{},Na(t.time))]}async#d(e,t){
let i=new RegExp(t.replace(/[\\^$.*+?()[\]{}|]/g,"\\$&"),"iu"),r=await Promise.all(e.map(async a=>{let d=(await this.account.
device.messages(a.id)).filter(h=>h.type==="text"||h.revision?.redacted).map(Or),l=d.filter(h=>!h.recalled&&i.test(h.text)),
c=new Set([...l,...d.filter(h=>h.recalled)].map(h=>h.seq));return[...l.map(h=>({c:a,...h,excerpt:Jl(h.text,i)})),...this.#t.
hits(a.id).filter(h=>!c.has(h.seq)).map(h=>({c:a,...h}))]})),n=new Set(this.account.blocks.map(a=>C(a)));return r.flat().
filter(({c:a,seq:d,sender:l})=>!a.isGone(d)&&!(a.isGroup&&n.has(l))).sort((a,d)=>+d.time-+a.time).map(a=>p("li",{"data-k\
ey":`${a.c.id} ${a.seq}`},p("button",{class:"row found","data-conversation":a.c.id,"data-seq":a.seq},...this.#a(a.c,a),p(
"span",{class:"preview"},`${a.sender}: `,...a.excerpt))))}};function zl({id:s,timeline:e}){return(e.unreadThreads??[]).slice(
0,3).map(({root:t,unread:i,unreadMentions:r})=>p("button",{class:"thread-row","data-conversation":s,"data-thread":t},`${i}\
 new in a thread${r?" that mentions you":""}`))}function Ha(s){let{badge:e,badgeDialogs:t,unreadDialogs:i}=kt(s.map(n=>n.
timeline)),r=e?" unread":t?"marked as unread":"unread, muted";return i>0&&p("span",{class:nt({badge:!0,dot:!e,quiet:!t})},
e>0&&String(e),p("span",{class:"unseen"},r))}function Jl(s,e){let{index:i,0:r}=e.exec(s),n=i+r.length;return[i>30&&"\u2026",
s.slice(Math.max(0,i-30),i),p("mark",{},r),s.slice(n,n+30),s.length>n+30&&"\u2026"]}var jn=/(?<![\p{L}\p{N}_/=@])@([\p{L}\p{N}_.|-]*)/gu,$a=s=>s.replace(/(?<![.-])[.-]+$/,"");function Wa(s,e){let t=$a(s);
return[s,t].find(i=>e.includes(i))??e.find(i=>i.toLowerCase()===t.toLowerCase())}function In(s,{members:e,account:t}){let i=t.
principal.slice(0,-t.user.length),r=["all",...e.map(n=>n.name)];return[...s.matchAll(jn)].flatMap(([,n=""])=>{let o=Wa(n,
r)??(e.length===0&&$a(n));return o?o==="all"?Ke:ci(e.find(a=>a.name===o)?.principal??i+o):[]})}function Ga(s){let e=[...s.
matchAll(jn)].at(-1);return e&&e.index+e[0].length===s.length?e[1]:void 0}var Va=({tags:s},e)=>s.includes(Ke)||s.includes(
ci(e));function Ka(s,{tags:e}){if(typeof s!="string"||e.length===0)return[s];let t=e.filter(i=>i.startsWith("@")).map(i=>C(
i.slice(1)));return s.split(jn).flatMap((i,r)=>{if(r%2===0)return[i];let n=Wa(i,t)?.length;return n?[p("span",{class:"me\
ntion"},"@"+i.slice(0,n)),i.slice(n)]:["@"+i]})}var Ql=6,_r=class{constructor(e,t,i){this.list=e;this.input=t;this.account=i;e.id="offers-"+crypto.randomUUID(),t.setAttribute(
"aria-controls",e.id),t.addEventListener("input",()=>{this.#t=0,this.#i=!1});for(let r of["input","keyup","click","blur"])
t.addEventListener(r,()=>this.render());e.onmousedown=r=>r.preventDefault(),e.onclick=({target:r})=>this.#n(r.closest("l\
i")?.dataset.key)}list;input;account;#e=[];#t=0;#i=!1;get#s(){return Ga(this.input.value.slice(0,this.input.selectionStart))}take({
key:e,shiftKey:t,isComposing:i}){let r=this.#e[this.#t];if(!r||t||i)return!1;let n={ArrowUp:this.#e.length-1,ArrowDown:1}[e];
if(n!==void 0)this.#t=(this.#t+n)%this.#e.length;else if(e==="Escape")this.#i=!0;else if(e==="Tab"||e==="Enter"&&r!==this.#s)
this.#n(r);else return!1;return this.render(),!0}render(){let{list:e,input:t}=this;this.#e=this.#r().slice(0,Ql),this.#t>=
this.#e.length&&(this.#t=0),e.hidden=this.#e.length===0,ie(e,this.#e.map((i,r)=>p("li",{id:`${e.id}-${r}`,role:"option",
"data-key":i,"aria-selected":String(r===this.#t)},"@"+i,i==="all"&&p("small",{}," everybody here")))),e.hidden?t.removeAttribute(
"aria-activedescendant"):t.setAttribute("aria-activedescendant",`${e.id}-${this.#t}`)}#r(){let e=this.account.current,t=this.#s?.
toLowerCase();if(!e||t===void 0||this.#i||document.activeElement!==this.input)return[];let i=new Set(e.isGroup&&e.mayMentionAll?
[...e.others,"all"]:e.others),r=n=>+(n.length===t.length);return[...i].filter(n=>n.toLowerCase().startsWith(t)).sort((n,o)=>r(
o)-r(n))}#n(e){let t=this.#s;if(!e||t===void 0)return;let i=this.input.selectionStart;this.input.setRangeText(e+" ",i-t.
length,i,"end"),this.input.dispatchEvent(new Event("input"))}};var Yl=16,Ar=class{constructor(e,t){this.account=t;let i=f(e,".composer");this.#e=f(i,"textarea"),this.#t=f(e,".context"),
this.#i=f(e,".refusal"),this.#s=new _r(f(i,".offers"),this.#e,t),f(this.#t,"button").onclick=()=>this.#d(),i.onsubmit=r=>{
r.preventDefault(),this.#l()},this.#e.oninput=()=>{this.#r.set(this.#n,{about:this.#o.about,text:this.#e.value}),N(this.#i,
""),t.live.signalTyping()},this.#e.onkeydown=r=>{if(this.#s.take(r))return r.preventDefault();r.key==="Escape"&&this.#d(),
!(r.key!=="Enter"||r.shiftKey||r.isComposing)&&(r.preventDefault(),i.requestSubmit())}}account;#e;#t;#i;#s;#r=new Map;get#n(){
return`${this.account.current?.replies?.root??0} ${this.account.openId}`}get#o(){let e=this.#r.get(this.#n)??{text:""},{
about:t,text:i}=e;return t&&this.account.current?.lacksText(t.line.seq)?{text:t.edit?"":i}:e}reply(e){this.#a({text:this.#o.
about?.edit?"":this.#o.text,about:{line:e,edit:!1}})}edit(e){this.#a({text:e.text,about:{line:e,edit:!0}})}focus(){this.#e.
focus()}render(){let{text:e,about:t,refusal:i=""}=this.#o;this.#e.value!==e&&(this.#e.value=e),this.#e.placeholder=this.
account.current?.replies?"Reply in the thread":"Write a message",this.#s.render(),N(this.#i,i),this.#t.hidden=!t,f(this.#t,
"p").textContent=t?`${t.edit?"Editing":"Replying to "+t.line.sender}: ${t.line.text}`:""}#a(e){this.#r.set(this.#n,e),this.
render(),this.focus()}#d(){this.#a({text:this.#o.about?.edit?"":this.#o.text})}async#l(){let{device:e,openId:t,current:i}=this.
account,r=this.#n,n=this.#o,{about:o}=n,a=n.text.trim();if(!a||!i)return;let d=o?.edit?o.line:void 0,l=Xl(a,i,d);if(l.length>
Yl)return this.#a({...n,refusal:"That is too many mentions for one message."});if(l.includes(Ke)&&!i.mayMentionAll&&!d?.
tags.includes(Ke))return this.#a({...n,refusal:"Only moderators can mention @all here."});let c=o&&(o.edit?o.line.attributes:
qa(o.line)),h={type:"text",payload:a,attributes:c,tags:l};this.#a({text:""});try{await(o?.edit?e.edit(t,o.line.seq,h):e.
send(t,h))}catch(b){this.#r.set(r,{...n,refusal:b.message}),this.render()}}};function Xl(s,e,t){let i=In(t?.text??"",e),
r=t?.tags.filter(n=>!i.includes(n))??(e.replies?[ae(e.replies.root)]:[]);return[...new Set([...r,...In(s,e)])]}function za(s,e,t){let{device:i}=s.account,r=s.window?.timeline;if(!r||r.left||document.hidden||(e&&s.replies?.markRead(),
s.replies&&r.collapsedThreads))return;let{id:n,read:o,complete:a}=r,{unreadMentions:d,nextMention:l=0}=r.mainLine??r,c=0;
e&&(c=s.replies?Zl(s,o):a),d&&(c=t(l)?l:Math.min(c,l-1));let h=r.stale&&s.account.status?.phase==="online";c>o&&!h&&i.markMainRead(
n,c)}function Zl({withReplies:s,replies:e,account:t},i){let r=s?.messages[0];if(!r||s.loading||s.older&&u(r)>i+1)return 0;
let n=s.messages.find(o=>u(o)>i&&!o.silent&&U(o.sender)!==t.principal&&S(o)!==e?.root);return n?u(n)-1:s.timeline.complete}var ec=/\b(https?:\/\/[^\s<>"\p{C}]+)/iu;function qn(s){return s.split(ec).flatMap((e,t)=>{if(t%2===0)return[e];let i=tc(
e),r=URL.canParse(i)?new URL(i):void 0;return!r||r.username||r.password?[e]:[p("a",{href:r.href,target:"_blank",rel:"noo\
pener noreferrer"},i),e.slice(i.length)]})}function tc(s){let e=s.split(")").length-s.split("(").length,t=s.length;for(;"\
.,;:!?'".includes(s[t-1])||s[t-1]===")"&&e-- >0;)t--;return s.slice(0,t)}var ic={queued:"Waiting to be sent",sending:"Sending\u2026",sent:"Sent",unknown:"May have arrived; it will not arrive tw\
ice",rejected:"Not sent"};function Ja(s,e,t){let i=l=>l.sender===s.account.user,r=s.replies?.root,n=Math.max(s.replies?.
window?.tagged?.count??0,e.filter(l=>l.root).length),o=[...e,...wt(r?s.window:s.withReplies,s.account.user)],a=e.flatMap(
(l,c)=>{let[h,b]=[e[c-1],e[c+1]],v=Ln(l.time),E=!h||Ln(h.time)!==v,R=E&&p("li",{class:"day"},v);if(l.notice)return[R,p("\
li",{class:"notice","data-key":l.id},l.text)];let V=E||h.seq===r||xr(h)!==xr(l),{pending:K,recalled:Z}=l,W=i(l),he=!b||!i(
b)||!b.seq,z=K?.state==="queued"||K?.state==="unknown",ne=!W&&Va(l,s.account.principal),Le=nt({message:!0,own:W,mentioned:ne,
first:V,recalled:Z,waiting:z,failed:K?.reason}),at=p("strong",{class:nt({sender:!0,unseen:W||!V||!s.isGroup})},xr(l)),{reply_to:He,
topic:xt,forwarded_from:dt}=l.attributes,Hi=He?Fa(l,o):void 0,J=!!He&&!(r&&Hi?.seq===r);return[R,p("li",{class:Le,"data-\
key":l.id,"data-seq":l.seq,tabindex:-1},p("div",{class:"bubble"},fr(l.sender,at),xt?Fn(`Topic: ${xt}`):J&&rc(Hi),!!dt&&Fn(
`Forwarded from ${dt}`),...Sn(l).map(Fn),p("span",{class:"text"},...qn(l.text).flatMap(Tt=>Ka(Tt,l))),p("time",{},l.edited&&
!Z&&"edited \xB7 ",Dn(l.time)),l.seq>0&&!Z&&s.mayReact&&nc(s,l,l.id===t)),!Z&&oc(s,l,l.id===t),!r&&sc(s,l,l.id===t),K?ac(
K):W&&he&&!l.root&&!r&&!s.timeline.left&&dc(s,l.seq)),l.seq===r&&p("li",{class:"divider"},Qa(n))]});return[!!r&&s.isGone(
r)&&p("li",{class:"divider"},"The first message is not available"),...a]}var Qa=s=>s===1?"1 reply":`${s||"No"} replies`;
function sc(s,{id:e,root:t,summary:i},r){let n=i?.replies?.count??0,o=s.timeline.collapsedThreads&&!i?.following?0:i?.replies?.
unread??0,a={class:"replies","data-do":"Thread","data-id":e,tabindex:!r&&-1};return t?p("button",a,"In a thread"):n>0&&p(
"button",a,Qa(n),o>0&&p("span",{class:"badge"},` ${o} new`))}var Fn=s=>p("span",{class:"detail"},...qn(s));function rc(s){
return p("span",{class:"quote"},p("span",{class:"unseen"},"In reply to "),s?`${s.sender}: ${Tr(s)}`:"an earlier message")}
function nc(s,e,t){let i=e.sender===s.account.user,r={"data-id":e.id,tabindex:!t&&-1},n=c=>p("button",{...r,"data-do":c},
c),o=[...kr].map(([c,h])=>p("button",{...r,class:"emoji","data-do":"React","data-emoji":c,"aria-label":h},c)),a=p("butto\
n",{...r,class:"emoji","data-do":"Pick","aria-label":"More reactions"},"+"),d=!s.replies&&!e.root,l=[n("Reply"),d&&n("Th\
read"),i&&n("Edit"),i?n("Recall"):s.moderates&&n("Remove")];return p("div",{class:"actions"},...s.writable?l:[],...o,a)}
function oc(s,e,t){let i=wa(e,s.account.user);return i.length>0&&p("div",{class:"reactions"},...i.map(({key:r,count:n,own:o})=>p(
"button",{"data-do":"React","data-id":e.id,"data-emoji":r,"aria-pressed":String(o),tabindex:!t&&-1,disabled:!s.mayReact&&
""},p("bdi",{},r),` ${n}`)))}function ac({id:s,state:e,reason:t,detail:i}){let r=(o,a=o)=>!!t&&p("button",{"data-do":o,"\
data-id":s},a);if(t==="PARTICIPANTS_CHANGED")return p("p",{class:"state"},"The server was restored, and the members may \
have changed. Send this to those who are here now?",r("Retry","Send"),r("Discard"));if(t==="DIVERGED")return p("p",{class:"\
state"},"Not applied: the server has lost the message",r("Discard"));let n=t==="REFUSED"&&i?`: ${i}`:t&&` (${t})`;return p(
"p",{class:"state"},ic[e],n,r("Retry"),r("Discard"))}function dc(s,e){let t=s.account.live.reached(s.others,"read",e),i=s.
account.live.reached(s.others,"delivered",e);if(!s.isGroup||!t.length)return p("p",{class:"state"},t.length?"Read":i.length?
"Delivered":"Sent");let r=p("summary",{},`Read by ${t.length} of ${s.others.length}`);return p("details",{class:"receipt"},
r,t.join(", "))}var di={week:604800,day:86400,hour:3600,minute:60,second:1},lc=[0,30,5*di.minute,di.hour,di.day,di.week,4*di.week];function Un(s){
let[e,t]=Object.entries(di).find(([,i])=>s%i===0);return`${s/t} ${e}${s===t?"":"s"}`}function Ya({account:s,id:e,timeline:{
timerSeconds:t=0}}){let{form:i}=Be("disappearing",n=>s.backend.setTimer(e,Number(n("seconds")))),r=[...new Set([...lc,t])].
sort((n,o)=>n-o);ie(f(i,".timers"),r.map(n=>p("label",{class:"choice"},p("input",{type:"radio",name:"seconds",value:n,checked:n===
t&&""}),n?Un(n):"Off"))),f(i,":checked").focus()}async function Xa(s){if(await s.readMembers(),!s.permissions)throw new Error(
"The permissions are unknown while the device is offline.");let{form:e}=Be("permissions",t=>s.account.backend.setPermissions(
s.id,{readers_react:!!t("react"),moderators_mention_all:!!t("all")}));f(e,"[name=react]").checked=!!s.permissions.readers_react,
f(e,"[name=all]").checked=!!s.permissions.moderators_mention_all}var Za=36e5;function ed(s){let{account:e,id:t,timeline:i,partner:r}=s,{device:n}=e,o={[i.pinned?"Unpin":"Pin to the top"]:()=>n.
pin(t,!i.pinned),"Notify me of\u2026":async()=>cc(s),"Mute for an hour":()=>n.muteUntil(t,Date.now()+Za),"Mute for a day":()=>n.
muteUntil(t,Date.now()+24*Za),"Mark as unread":()=>(e.open(""),n.setMarkedUnread(t,!0)),"Clear and hide until the next m\
essage":()=>e.hide(t)};i.unread>0&&(o["Mark all as read"]=()=>n.markRead(t,i.complete)),(s.isGroup?s.moderates:s.writable)&&
(o["Disappearing messages\u2026"]=async()=>Ya(s),se(i)&&(o["Stop deleting all older messages"]=()=>e.backend.endRetention(
t))),r&&(o[`${s.blocked?"Unblock":"Block"} ${s.title}`]=()=>e.toggleBlock(r)),s.moderates&&(o["Permissions\u2026"]=()=>Xa(
s));let{form:a,run:d}=Be("options",l=>e.backend.rename(t,l("title")));f(a,"h2").textContent=s.title,f(a,".rename").hidden=
!s.moderates,f(a,"input").value=s.title,ie(f(a,".choices"),Object.keys(o).map(l=>p("button",{type:"button",class:"plain",
"data-action":l},l))),be(a,({action:l})=>l&&d(o[l]))}function cc({account:s,id:e,timeline:t}){let{form:i}=Be("levels",n=>s.
device.setNotificationLevel(e,n("level"))),r=t.notificationLevel??(t.muted?"mentions":"everything");f(i,`[value=${r}]`).
checked=!0,f(i,":checked").focus()}function id(s){let{user:e}=s.account,t=wt(s.window,e);if(s.replies){let{root:r,rootWindow:n,window:o}=s.replies,a=[...t,
...wt(n,e)].find(d=>d.seq===r);return[...a?[a]:[],...wt(o,e),...td(s)]}let i=r=>r.seq||Number.MAX_SAFE_INTEGER;return[...t,
...uc(s,t),...td(s)].sort((r,n)=>i(r)-i(n))}function uc({window:s,withReplies:e,account:t},i){let r=wt(s&&e,t.user).filter(
l=>l.root),n=new Set(i.map(l=>l.seq)),o=new Set(i.filter(l=>!l.notice).map(l=>l.seq)),a=new Map(r.filter(l=>l.seq).map(l=>[
l.root,l])),d=l=>a.get(l.root)===l&&!o.has(l.root);return r.filter(l=>!l.seq||(l.pending?.reason||d(l))&&!n.has(l.seq))}
function td({id:s,account:e}){return e.outbox.flatMap(t=>{let i=t.timeline===s&&t.reason&&B(t);return i?{...ai(t,e.user),
text:`${i.removed?"Take back":"React"} ${i.key}`}:[]})}var Rr=class{constructor(e,t,i){this.root=e;let{device:r}=t,n=()=>t.current.replies.root;f(e,".in-thread .icon").onclick=
()=>i(0),f(e,".follow").onclick=()=>r.followThread(t.openId,n()),f(e,".unfollow").onclick=()=>r.leaveThread(t.openId,n()),
f(e,".unread-threads").onclick=()=>i(t.current?.timeline.unreadThreads?.[0]?.root??0)}root;render({replies:e,timeline:t}){
let{root:i}=this,r=t.collapsedThreads&&!t.left;f(i,".in-thread").hidden=!e,f(i,".follow").hidden=!r||e?.following===!0,f(
i,".unfollow").hidden=!r||e?.following===!1;let n=t.unreadThreads?.length??0;f(i,".unread-threads").hidden=!!e||n===0,N(
f(i,".unread-threads"),`New replies in ${n===1?"a thread":`${n} threads`}`)}};var mc=40,sd=24,Dr=class{constructor(e,t){this.root=e;this.account=t;this.#e=new Ar(e,t),this.#i=f(e,".scroll"),this.#s=
f(e,".messages"),f(e,".mute").onclick=()=>t.device.mute(t.openId,!t.current?.timeline.muted),f(e,".options").onclick=()=>ed(
t.current),f(e,".forget").onclick=()=>t.forget(t.openId),f(e,".delete").onclick=()=>t.hide(t.openId),f(e,".blocked butto\
n").onclick=()=>t.toggleBlock(t.current.partner),f(e,".older").onclick=()=>{let i=t.current?.replies??t.current;i?.show(
i.count+Ni)},this.#t=new Rr(e,t,i=>this.#d(i)),f(e,".jump").onclick=()=>this.#l(),this.#s.onpointerover=({target:i})=>this.#c(
i.closest(".reactions button")),f(e,".composer").addEventListener("submit",()=>this.#i.scrollTop=0),be(this.#s,i=>this.#f(
i.do,i.id,i.emoji)),this.#i.onscroll=()=>this.#m(),this.#i.onkeydown=i=>this.#v(i),this.#i.addEventListener("focusin",t.
changed),this.#i.addEventListener("focusout",t.changed)}root;account;#e;#t;#i;#s;#r=[];#n;open(e,t,i=0){this.account.open(
e);let r=this.account.current;r?.timeline.markedUnread&&this.account.device.setMarkedUnread(e,!1),r?.openThread(i),this.#n=
t,this.#i.scrollTop=0,this.#e.render()}render(e){let{account:t,root:i}=this;N(f(i,"h3"),e.title);let r=!e.writable&&!e.timeline.
left&&!e.blocked&&"read-only";N(f(i,".presence"),[r,fc(e),hc(e)].filter(Boolean).join(" \xB7 ")),f(i,".mute").ariaPressed=
String(!!e.timeline.muted);let n=!!e.timeline.left;f(i,".members").hidden=!e.isGroup||n,f(i,".mute").hidden=n,f(i,".opti\
ons").hidden=n,f(i,".composer").hidden=!e.writable,f(i,".gone").hidden=!n,N(f(i,".gone p"),n?"You were removed from this\
 group, or left it on another device.":""),f(i,".older").hidden=!e.hasOlder,f(i,".blocked").hidden=!e.blocked||n,this.#t.
render(e),f(i,".lifetime").hidden=!e.lifetime,N(f(i,".lifetime span"),e.lifetime?`Messages disappear after ${Un(e.lifetime)}`:
""),f(i,".jump").hidden=!e.timeline.unreadMentions||n,N(f(i,".jump .badge"),String(e.timeline.unreadMentions??""));let o=[
...t.live.typing.keys()],a=o.length?`${o.join(", ")} ${o.length>1?"are":"is"} typing\u2026`:"";N(f(i,".typing"),a),this.#r=
id(e),ie(this.#s,Ja(e,this.#r,this.#o()?.dataset.key)),this.#e.render(),this.#u(e),this.#m()}#o(){return this.#s.querySelector(
".message:focus-within")}#a(e){return this.#s.querySelector(`[data-seq="${e}"]`)}#d(e){let t=this.account.current,i=t.window?.
messages.find(r=>u(r)===t.replies?.root);t.openThread(e),this.#n=i?u(i):0,this.#i.scrollTop=0,this.render(t)}#l(){let{id:e,
nextMention:t,mainLine:i}=this.account.current.timeline;t&&(this.open(e,t),(!i||i.nextMention===t)&&this.account.device.
markMainRead(e,t))}async#c(e){let t=this.#r.find(({id:i})=>i===e?.dataset.id);!e||!t||e.title||(e.title=await xa(this.account,
t,e.dataset.emoji).catch(()=>""))}#u(e){if(this.#n===void 0)return;this.#n&&e.reach(this.#n);let t=e.withReplies?.messages.
find(n=>u(n)===this.#n);if(t&&S(t)&&!e.replies)return this.account.device.markTagRead(e.id,ae(S(t)),this.#n),e.openThread(
S(t));let i=matchMedia("(pointer: coarse)").matches?this.#i:this.#e,r=this.#n?this.#a(this.#n):i;r?.focus(),r&&(this.#n=
void 0)}#m(){this.account.current&&za(this.account.current,this.#i.scrollTop>-mc,e=>{let t=this.#a(e)?.getBoundingClientRect(),
{top:i,bottom:r}=this.#i.getBoundingClientRect();return!!t&&t.bottom>i+sd&&t.top<r-sd})}#v(e){let t={ArrowUp:-1,ArrowDown:1}[e.
key];if(!t)return;e.preventDefault();let i=[...this.#s.querySelectorAll(".message")],r=this.#o();(r?i[i.indexOf(r)+t]:i.
at(-1))?.focus()}#f(e,t,i){let{device:r,openId:n}=this.account,o=this.#r.find(a=>a.id===t);switch(this.#e.focus(),e){case"\
Reply":return o.root&&!this.account.current?.replies&&this.#d(o.root),this.#e.reply(o);case"Thread":return this.#d(o.root||
o.seq);case"Edit":return this.#e.edit(o);case"Recall":case"Remove":return r.recall(n,o.seq);case"React":return Tn(this.account,
o,i);case"Pick":return Ta(a=>Tn(this.account,o,a));case"Retry":return r.retry(n,t);case"Discard":return r.discard(n,t)}}};
function hc({timeline:{muted:s,mutedUntilMillis:e}}){return!s||!e?"":"muted until "+new Date(e).toLocaleString([],{weekday:"\
short",hour:"numeric",minute:"2-digit"})}function fc({account:s,others:e,members:t,isGroup:i,timeline:r}){if(r.left||i&&
t.length===0)return"";let n=e.some(d=>s.live.online.has(d)),o=e.filter(d=>s.live.online.get(d)).length,a=t.length===1?"1\
 member":`${t.length} members`;return i?n?`${a}, ${o+1} online`:a:n?o?"online":"offline":""}var pc={connecting:"Connecting",online:"Online",offline:"Offline",stopped:"Stopped",failed:"Failed"},Lr=class{constructor(e,t,i){
this.seat=e;this.showBadge=i;let r=`${e.user}\u2019s ${e.device.split("-")[0]}`;this.element.ariaLabel=this.#r("h2").textContent=
r;let n=this.#r(".network");n.onchange=()=>Ea(e.device,!n.checked),this.#r(".sign-out").onclick=()=>this.#l(),this.#n(wn(
t)).catch(o=>N(this.#r(".trouble"),o.message))}seat;showBadge;element=ot("device");#e;#t;#i=!1;#s=0;followSwitch(){this.#r(
".notify").ariaPressed=String(!!this.#t?.on);let e=On(this.seat.device);this.#r(".network").checked=!e,!(!this.#e||e===this.#i)&&
(this.#i=e,N(this.#r(".trouble"),""),this.#e.account.device.setOnline(!e))}get badge(){return this.#e?.account.badge??0}changed=()=>{
this.showBadge(),this.#s||=requestAnimationFrame(()=>{this.#s=0,this.#d()})};show(e){sessionStorage.setItem(this.seat.device,
e),this.#e?.thread.open(e,0),this.element.scrollIntoView()}close(){this.element.remove(),sessionStorage.removeItem(this.
seat.device),this.#e?.account.device.close()}#r(e){return f(this.element,e)}async#n(e){let{user:t,device:i}=this.seat;this.
seat.credentials||(this.seat.credentials=await cr(t,i),oi(this.seat));let{principal:r,session:n}=this.seat.credentials,o=new lr(
n),a=await vn({user:r,device:i,token:o.token,appVersion:"chat",maxBehind:1e3,withoutPushes:!0,dial:h=>On(i)?{send(){},close(){}}:
e(h),onEvent:h=>this.#a(h)}),d=new yr(r,a,o,this.changed),l=new Dr(this.#r(".thread"),d),c=new Sr(this.#r(".side"),d,(...h)=>l.
open(...h));this.#e={account:d,sidebar:c,thread:l},this.#r(".new").onclick=()=>Oa(d,h=>l.open(h,0)),this.#r(".members").
onclick=()=>Pa(d.current),this.#r(".back").onclick=()=>{let h=d.openId;d.open(""),this.#d(),c.focus(h)},d.open(sessionStorage.
getItem(i)??""),this.#o(new wr(i,o)),this.followSwitch()}async#o(e){if(this.#t=e,!await e.arePossible().catch(()=>!1))return;
let[t,i]=[this.#r(".notify"),this.#r(".trouble")],r=n=>N(i,n.message);t.hidden=!1,t.onclick=()=>{N(i,""),(e.on?e.turnOff():
e.turnOn()).catch(r)},await e.renew().catch(r)}#a(e){let t=this.#e?.account;if(t?.take(e),e.kind==="history_changed"&&N(
this.#r(".trouble"),"The cluster was restored or replaced. This device now follows its history."),e.kind!=="arrived"||e.
timeline!==t?.openId||e.new.type!=="text"||t.blocks.includes(U(e.new.sender)))return;let[i,r]=[this.#r(".announcer"),C(e.
new.sender)],n={"data-in":e.timeline,"data-at":e.new.seq_id};r!==t.user&&i.append(p("span",n,`${r}: ${Ee(e.new)} `)),i.childElementCount>
10&&i.firstElementChild.remove()}#d(){if(!this.#e||!this.element.isConnected)return;let{account:e,sidebar:t,thread:i}=this.#e,
{status:r,outbox:n,current:o}=e,a=r?.phase??"connecting";this.element.dataset.phase=a;let d=a!=="online"&&n.length?` \xB7 ${n.
length} to send`:"",l=a==="online"&&!r?.clusterAvailable;if(N(this.#r(".phase"),l?"Waiting for the cluster":pc[a]+d),(a===
"failed"||a==="stopped")&&N(this.#r(".trouble"),r?.error?.message??""),a!=="failed"){for(let c of[".new",".members"])this.#r(
c).disabled=this.#i;this.element.classList.toggle("open",!!o),sessionStorage.setItem(this.seat.device,e.openId);for(let c of this.#r(
".announcer").querySelectorAll("span"))(c.dataset.in!==o?.id||o?.lacksText(Number(c.dataset.at)))&&c.remove();e.watch(),
t.render(),o&&i.render(o)}}async#l(){let e=this.#e?.account,t=e?.outbox.length;if(t&&!confirm(`Sign out, and lose what t\
his device has not sent (${t})?`))return;let{user:i,device:r,credentials:n}=this.seat;this.#t?.on&&await this.#t.turnOff().
catch(console.warn),await e?.device.logout().catch(()=>{}),indexedDB.deleteDatabase(`tidemark/${n?.principal??i}#${r}`),
Ca(r)}};var gc=await la(),Me=new Map,me=f(document,"#sign-in"),Nn=f(document,"#add"),rd=document.title;function nd(){let e=[...new Map(
[...Me.values()].reverse().map(i=>[i.seat.user,i.badge])).values()].reduce((i,r)=>i+r,0),t=e?`(${e}) ${rd}`:rd;document.
title!==t&&(document.title=t)}function Cr(s){me.hidden=!s&&Me.size>0,Nn.hidden=!me.hidden,f(me,"#three").hidden=Me.size>
0,f(me,"#cancel").hidden=Me.size===0,me.hidden||f(me,"input").focus()}async function od(...s){for(let e of s){let t=La();
oi({user:e,device:t,credentials:await cr(e,t)})}me.reset(),Cr(!1)}Nn.onclick=()=>Cr(!0);f(me,"#cancel").onclick=()=>{Cr(
!1),Nn.focus()};f(me,"#three").onclick=()=>Ui(me,()=>od("histo","ronin","sydney"));hr(me,async s=>{await od(s("user")),f(
me.previousElementSibling,".network").focus()});Da(()=>{let s=Te();for(let[e,t]of Me)s.some(i=>i.device===e)||(t.close(),
Me.delete(e));for(let e of s){if(!Me.has(e.device)){let t=new Lr(e,gc,nd);Me.set(e.device,t),me.before(t.element)}Me.get(
e.device).followSwitch()}nd(),Cr(!1)});Ia((s,e)=>Me.get(s)?.show(e));document.addEventListener("visibilitychange",()=>Me.
forEach(s=>s.changed()));addEventListener("unhandledrejection",s=>{s.reason instanceof _&&s.reason.reason==="CLOSED"&&s.
preventDefault()});
/*! The bundle includes morphdom: Copyright (c) Patrick Steele-Idem, MIT license. */
